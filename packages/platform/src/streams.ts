// Looking at the start of a stream.

/** Its first `bytes`, or all of a shorter stream, and what follows them. */
export async function split(content: AsyncIterable<Uint8Array>, bytes: number) {
  const pieces = content[Symbol.asyncIterator]();
  let taken = Buffer.alloc(0);
  while (taken.length < bytes) {
    const { done, value } = await pieces.next();
    if (done) break;
    taken = Buffer.concat([taken, value]);
  }
  async function* rest(): AsyncIterable<Uint8Array> {
    if (taken.length > bytes) yield taken.subarray(bytes);
    yield* { [Symbol.asyncIterator]: () => pieces };
  }
  return { start: taken.subarray(0, bytes), rest: rest() };
}
