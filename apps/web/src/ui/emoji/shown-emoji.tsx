import type { ReactNode } from "react";
import { partOnDemand } from "../lazy.tsx";

const CustomEmoji = partOnDemand(
  async () => (await import("./on-demand/custom-emoji.tsx")).CustomEmoji,
  ({ code }) => code,
);

/** `:name:` becomes the team's picture of that name, if there is one. */
export function shownEmoji(emoji: string): ReactNode {
  return /^:.+:$/.test(emoji) ? <CustomEmoji key={emoji} code={emoji} /> : emoji;
}
