/**
 * Finds out whether conditions reach the store and bind it. One that ignores them would let every swap succeed.
 *
 * @module
 */

import { sleep } from "../../base/waits.ts";
import { ignore } from "../connection/link.ts";
import type { Bucket, S3Write, WriteCondition } from "./bucket.ts";

/** No record has this name, because theirs end in a hash. */
const PROBE_OBJECT = "probe";
const PROBE_WRITE: S3Write = { text: "@polis/democracy checks conditional writes on this object.\n", id: "probe" };
const WRONG_ETAG = `"${"0".repeat(32)}"`;

/** How often a write is tried while others get in its way. */
export const WRITE_TRIES = 6;

/** The code of the error for a store that ignores a condition. */
export const CONDITION_IGNORED = "ConditionIgnored";

/** Waits before another try, for a random time so that rivals part. */
export function pauseAfter(tries: number, signal: AbortSignal): Promise<unknown> {
  return sleep(Math.random() * 20 * 2 ** tries, signal);
}

/** The check of one store. Only a success is remembered. */
export class ConditionProbe {
  #hasPassed = false;
  #running: Promise<void> | undefined;

  /** Resolves once the store has refused a write for each of the two conditions. */
  async pass(bucket: Bucket, signal: AbortSignal): Promise<void> {
    // Another call's check may fail only because that call was aborted.
    while (this.#running !== undefined) await this.#running.catch(ignore);
    if (this.#hasPassed) return;
    signal.throwIfAborted();
    this.#running = this.#check(bucket, signal).finally(() => this.#running = undefined);
    await this.#running;
  }

  async #check(bucket: Bucket, signal: AbortSignal): Promise<void> {
    const isRefused = async (condition: WriteCondition): Promise<boolean> => {
      for (let tries = 0; tries < WRITE_TRIES; tries++) {
        const { outcome } = await bucket.put(PROBE_OBJECT, PROBE_WRITE, condition, signal);
        if (outcome !== "conflict") return outcome === "refused";
        await pauseAfter(tries, signal);
      }
      throw new Error(`${WRITE_TRIES} writes of the object "${PROBE_OBJECT}" have met a conflict`);
    };
    // The first write may create the object.
    if (!await isRefused({ IfNoneMatch: "*" }) && !await isRefused({ IfNoneMatch: "*" })) {
      throw ignoredCondition("If-None-Match");
    }
    if (!await isRefused({ IfMatch: WRONG_ETAG })) throw ignoredCondition("If-Match");
    this.#hasPassed = true;
  }
}

function ignoredCondition(header: string): Error {
  const message = `a write was stored despite its ${header}, which could give two leaders, so no record is written. ` +
    "Use a store with conditional writes, no proxy that drops the header, and @aws-sdk/client-s3 3.700 or newer";
  return Object.assign(new Error(message), { code: CONDITION_IGNORED });
}
