/**
 * Tests that a store enforces the conditions `If-None-Match` and `If-Match` on a write. If the store ignored them, or a
 * proxy dropped them, every swap would succeed and two members could lead.
 *
 * @module
 */

import { doubled } from "../../base/backoff.ts";
import { sleep } from "../../base/waits.ts";
import { ignore } from "../connection/link.ts";
import type { Bucket, S3Object, WriteCondition } from "./bucket.ts";

/** The object that the test writes. It cannot collide with a record, because their names end in a hash. */
const PROBE_OBJECT = "probe";
const PROBE_TEXT = "@polis/democracy checks conditional writes on this object.\n";
const WRONG_ETAG = `"${"0".repeat(32)}"`;

/**
 * The forms of an ETag that the test tries. Ceph's gateway is reported to send it in quotes, but to match it only
 * without.
 */
const ETAG_FORMS = ["unchanged", "unquoted"] as const;

/** How a store wants an ETag in `If-Match`. */
export type EtagForm = typeof ETAG_FORMS[number];

/** How many times a conditional write is tried before the witness gives up. */
export const WRITE_TRIES = 6;

/** The error code for a store that ignores a write's condition, or that refuses even a write with the right ETag. */
export const CONDITION_IGNORED = "ConditionIgnored";

/** Waits before another try. The time is random, so that competing writers do not collide again. */
export function pauseAfter(tries: number, signal: AbortSignal): Promise<unknown> {
  return sleep(Math.random() * doubled(20, tries), signal);
}

/** Returns the condition that an object is still as it was found, or still missing. */
export function ifUnchanged(found: Pick<S3Object, "etag"> | undefined, form: EtagForm): WriteCondition {
  if (found === undefined) return { IfNoneMatch: "*" };
  const etag = form === "unquoted" ? found.etag?.replaceAll('"', "") : found.etag;
  if (!etag) throw new Error("the store, or a proxy, has sent an object without its ETag");
  return { IfMatch: etag };
}

/** Runs the test for one store. A success is remembered, and after a failure the next write runs the test again. */
export class ConditionProbe {
  #form: EtagForm | undefined;
  #running: Promise<EtagForm> | undefined;

  /** Resolves once the store has refused a write for each of the two conditions, and has matched an ETag. */
  async pass(bucket: Bucket, signal: AbortSignal): Promise<EtagForm> {
    // Wait for a test that another call has started, but ignore its failure, which may only mean that call was aborted.
    while (this.#running !== undefined) await this.#running.catch(ignore);
    if (this.#form !== undefined) return this.#form;
    signal.throwIfAborted();
    this.#running = this.#check(bucket, signal).finally(() => this.#running = undefined);
    return await this.#running;
  }

  async #check(bucket: Bucket, signal: AbortSignal): Promise<EtagForm> {
    const isRefused = async (condition: WriteCondition, id = "probe"): Promise<boolean> => {
      for (let tries = 0; tries < WRITE_TRIES; tries++) {
        const { outcome } = await bucket.put(PROBE_OBJECT, { text: PROBE_TEXT, id }, condition, signal);
        if (outcome !== "conflict") return outcome === "refused";
        await pauseAfter(tries, signal);
      }
      throw new Error(`${WRITE_TRIES} writes of the object "${PROBE_OBJECT}" have met a conflict`);
    };
    // Try twice, because the first write rightly succeeds if the object does not exist yet.
    if (!await isRefused({ IfNoneMatch: "*" }) && !await isRefused({ IfNoneMatch: "*" })) {
      throw ignoredCondition("If-None-Match");
    }
    for (const form of ETAG_FORMS) {
      if (!await isRefused(ifUnchanged({ etag: WRONG_ETAG }, form))) throw ignoredCondition("If-Match");
      const { etag } = await bucket.get(PROBE_OBJECT, signal) ?? {};
      if (!await isRefused(ifUnchanged({ etag }, form), form)) {
        this.#form = form;
        return form;
      }
      // The write was refused. On a store that gives each write a new ETag, another member's test may have changed the
      // object since our read. Each such write has its form as its id, so if that id is this form, the form works.
      const after = await bucket.get(PROBE_OBJECT, signal);
      if (after?.writeId === form && after.etag !== etag) {
        this.#form = form;
        return form;
      }
    }
    const message = "If-Match does not match an object's own ETag, with or without quotes, so no record is written. " +
      "Use a store with conditional writes, and no proxy that changes ETags";
    throw Object.assign(new Error(message), { code: CONDITION_IGNORED });
  }
}

function ignoredCondition(header: string): Error {
  const message = `a write was stored despite its ${header}, which could give two leaders, so no record is written. ` +
    "Use a store with conditional writes, no proxy that drops the header, and @aws-sdk/client-s3 3.700 or newer";
  return Object.assign(new Error(message), { code: CONDITION_IGNORED });
}
