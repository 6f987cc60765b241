/**
 * The two calls of a witness, on the objects of a bucket.
 *
 * @module
 */

import { createHash, randomUUID } from "node:crypto";
import { onAbort } from "../../base/abort.ts";
import { type Attachment, withAttach } from "../../host/seams.ts";
import type { Witness } from "../../host/witness.ts";
import { CallQueue, type JobSlots } from "../connection/call_queue.ts";
import type { Bucket, S3Write } from "./bucket.ts";
import { ConditionProbe, ifUnchanged, pauseAfter, WRITE_TRIES } from "./probe.ts";

/** These leave some of a client's 50 sockets free. */
const S3_SLOTS: JobSlots = { count: 32, patience: 60_000 };

const S3_WARNINGS = {
  busy: "All sockets of the witness's S3 client are in use. A long queue of requests can end a lease or a job. Pass " +
    "s3() a URL, or a client of its own.",
  expires: "A lifecycle rule of the bucket will delete the witness's record, which can give two leaders, and make a " +
    "job run again. Use a prefix that no rule covers.",
};

/**
 * The hash tells keys apart, and the rest is for people. A key itself may be too long, have `..` in it, be the folder
 * of another, or differ from another only in ways that a file system ignores.
 */
export function objectNameOf(key: string): string {
  return `${key.replace(/[^A-Za-z\d-]/gu, "_").slice(0, 100)}.${createHash("sha256").update(key).digest("hex")}`;
}

/** Returns the witness. `probe` may be that of an earlier client of the same store. */
export function objectWitness(bucket: Bucket, probe: ConditionProbe = new ConditionProbe()): Witness {
  const queue = new CallQueue("S3", S3_SLOTS);
  /** The members that have not closed, and the warnings that each has had. */
  const members = new Map<Attachment, Set<string>>();
  const warn = (message: string): void => {
    for (const [member, said] of members) {
      if (!said.has(message)) member.warn(message);
      said.add(message);
    }
  };
  const run = <Value>(key: string, signal: AbortSignal, call: (own: AbortSignal) => Promise<Value>): Promise<Value> => {
    if (bucket.isBusy()) warn(S3_WARNINGS.busy);
    return queue.run(key, signal, () => withOwnSignal(signal, call));
  };
  const witness: Witness = {
    adaptiveOutage: true,
    read: (key, signal) =>
      run(key, signal, async (own) => {
        const found = await bucket.get(objectNameOf(key), own);
        if (found?.expires) warn(S3_WARNINGS.expires);
        return found?.text;
      }),
    swap: (key, expected, next, signal) =>
      run(key, signal, (own) => swapObject(bucket, probe, objectNameOf(key), expected, next, own)),
  };
  return withAttach(witness, async (member) => {
    await bucket.driver();
    queue.attach(member);
    members.set(member, new Set());
    onAbort(member.signal, () => members.delete(member));
  });
}

/**
 * Only a read decides on `false`. A refusal does not: the expected text may be back under another ETag, and the rival
 * in a conflict may have failed too. Reading first also covers the stores that ignore `If-Match` for a missing object.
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
    // A write whose reply was lost is sent again and refused. Deno does that without telling the SDK.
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

/** The SDK adds a listener to the signal for each request, and Node warns of eleven. */
function withOwnSignal<Value>(signal: AbortSignal, call: (own: AbortSignal) => Promise<Value>): Promise<Value> {
  const own = new AbortController();
  const stopWatching = onAbort(signal, () => own.abort(signal.reason));
  return call(own.signal).finally(stopWatching);
}
