const NOTHING = new Uint8Array(0);

/** Some fields of `T`. One that is undefined counts as absent. */
export type SomeFields<T> = { [K in keyof T]?: T[K] | undefined };

/** Like a spread of both, except that a field which is undefined or null keeps its default. */
export function withDefaults<T extends object>(defaults: T, fields: SomeFields<T> | undefined): T {
  const given = Object.entries(fields ?? {}).filter(
    ([, value]) => value !== undefined && value !== null,
  );
  return { ...defaults, ...Object.fromEntries(given) };
}

/** A message with these fields. Missing and undefined ones get the wire format's defaults. */
export function messageOf<T extends object>(
  type: { decode(bytes: Uint8Array): T },
  fields: SomeFields<T>,
): T {
  return withDefaults(type.decode(NOTHING), fields);
}
