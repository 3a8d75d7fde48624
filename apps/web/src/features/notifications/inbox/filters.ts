/** The inbox has an address for each of its filters. */
export const FILTERS = ["inbox", "mentions", "threads"] as const;
export type Filter = (typeof FILTERS)[number];
