/**
 * The two calls of a witness, on the objects of a bucket.
 *
 * @module
 */

import { hash, randomUUID } from "node:crypto";
import { onMoving } from "../../base/change_advice.ts";
import { LinkedController } from "../../base/abort.ts";
import type { Link, Owner } from "../connection/link.ts";
import type { Bucket, S3Write } from "./bucket.ts";
import { type ConditionProbe, ifUnchanged, pauseAfter, WRITE_TRIES } from "./probe.ts";

const S3_WARNINGS = {
  busy:
    "All sockets of the witness's S3 client are in use, and a long queue of requests can end a lease or a job. Pass " +
    "s3() a client of its own, or a URL with the same bucket and prefix.",
  expires: "A lifecycle rule of the bucket will delete the witness's record, which can give two leaders, and make a " +
    "job run again. Exclude this prefix from the rule by narrowing its filter, or use a prefix that no rule covers. " +
    `${onMoving("the prefix")}.`,
};

/**
 * Returns the name of a key's object: a readable part for people, and a hash that keeps keys apart. The key itself is
 * unfit as a name. It may be too long, contain `..`, be a folder of another key, or differ from another only in case.
 */
export function objectNameOf(key: string): string {
  return `${key.replace(/[^A-Za-z\d-]/gu, "_").slice(0, 100)}.${hash("sha256", key)}`;
}

/** Returns the calls of a connection. All connections to a store share one `probe`, its test of conditional writes. */
export function objectLink(bucket: Bucket, probe: ConditionProbe, { closed, warn }: Owner): Link {
  const run = async <Value>(signal: AbortSignal, call: (own: AbortSignal) => Promise<Value>): Promise<Value> => {
    if (bucket.isBusy()) warn(S3_WARNINGS.busy);
    // Give each call its own signal. The SDK adds a listener for each request, and Bun warns if a signal has more than
    // ten.
    using own = new LinkedController(signal, closed);
    return await call(own.signal);
  };
  return {
    read: (key, signal) =>
      run(signal, async (own) => {
        const found = await bucket.get(objectNameOf(key), own);
        if (found?.expires) warn(S3_WARNINGS.expires);
        return found?.text;
      }),
    swap: (key, expected, next, signal) =>
      run(signal, (own) => swapObject(bucket, probe, objectNameOf(key), expected, next, own)),
  };
}

/**
 * Reads the object, and writes on the condition that its ETag is unchanged. Only the read can return false. A failed
 * write is retried, because the expected text may be back under another ETag, or the other writer in a conflict may
 * have failed too. Reading first also covers the stores that ignore `If-Match` for a missing object.
 */
async function swapObject(
  bucket: Bucket,
  probe: ConditionProbe,
  name: string,
  expected: string | undefined,
  next: string,
  signal: AbortSignal,
): Promise<boolean> {
  const form = await probe.pass(bucket, signal);
  const write: S3Write = { text: next, id: randomUUID() };
  let isUnsure = false;
  for (let tries = 0;; tries++) {
    const found = await bucket.get(name, signal);
    // Our own write may be stored although it was reported as refused: if a reply is lost, the request is resent and
    // fails its condition. Deno resends without telling the SDK, so look for the write's id every time.
    if (found?.writeId === write.id) return true;
    if (isUnsure) throw new Error("the client has repeated a write, and its first attempt may have been stored");
    if (found?.text !== expected) return false;
    if (tries === WRITE_TRIES) {
      throw new Error(`the store has refused ${tries} conditional writes of an object that has the expected text`);
    }
    const { outcome, isRepeated = false } = await bucket.put(name, write, ifUnchanged(found, form), signal);
    if (outcome === "stored") return true;
    isUnsure = isRepeated;
    if (outcome === "conflict") await pauseAfter(tries, signal);
  }
}
