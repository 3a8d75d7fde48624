/** Stands in for Promise.withResolvers in the packed SDK, because Node 20 lacks it. */
export function withResolvers() {
  const parts = {};
  parts.promise = new Promise((resolve, reject) => Object.assign(parts, { resolve, reject }));
  return parts;
}
