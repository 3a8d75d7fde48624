const NOTHING = new Uint8Array(0);

/** A message with these fields. Missing and undefined ones get the wire format's defaults. */
export function messageOf<T extends object>(
  type: { decode(bytes: Uint8Array): T },
  fields: { [K in keyof T]?: T[K] | undefined },
): T {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.assign(type.decode(NOTHING), Object.fromEntries(given));
}
