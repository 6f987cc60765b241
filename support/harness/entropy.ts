/**
 * Makes the boots and keys of whole members repeatable, for a trace that prints them.
 *
 * @module
 */

/** Replaces `crypto.getRandomValues` during `act`, so only one call may be in progress in a thread. */
export async function withEntropyOf<Result>(random: { bits(): number }, act: () => Promise<Result>): Promise<Result> {
  const fill = (array: ArrayBufferView): ArrayBufferView => {
    const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    bytes.set(bytes.map(() => random.bits()));
    return array;
  };
  Object.defineProperty(crypto, "getRandomValues", { value: fill, configurable: true });
  try {
    return await act();
  } finally {
    Reflect.deleteProperty(crypto, "getRandomValues");
  }
}
