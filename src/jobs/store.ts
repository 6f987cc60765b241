/**
 * One job's record in a store.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import { Backoff } from "../base/backoff.ts";
import { describe, JobError } from "../base/errors.ts";
import { LIMITS } from "../base/limits.ts";
import { textBytes } from "../core/message/size.ts";
import type { JobHost } from "../host/job_host.ts";
import type { Witness } from "../host/witness.ts";
import { pause, unlessAborted } from "./pause.ts";
import { formatJob, formatNames, jobKey, type JobRecord, parseJob, parseNames } from "./record.ts";

/** The first and the longest pause after a failed call, in ms. */
const STORE_RETRY = { first: 100, longest: 2000 } as const;
/** Timeouts for which calls fail before the store counts as away. */
const STORE_AWAY = 2;
/** In ms: until a warning is repeated, and until a member whose writes fail may try to lead again. */
const WARNS_AGAIN = 600_000;
const WRITES_AGAIN = 30_000;

/** One name is added at a time, or a member's own jobs would spoil each other's swaps. */
const additions = new WeakMap<Witness, Promise<unknown>>();

/** A stored text, and what it says. Both are undefined if there is none. */
export interface Version {
  readonly text: string | undefined;
  readonly record: JobRecord | undefined;
  /** When this member first saw it, in monotonic ms. */
  readonly seenAt: number;
}

/** Reads and writes one job's record. Each method rejects once its signal aborts, or with a JobError. */
export class JobStore {
  /** The last version that this member has seen, if any. */
  known: Version | undefined;
  readonly #host: JobHost;
  readonly #witness: Witness;
  readonly #name: string;
  readonly #key: string;
  readonly #onAway: (isAway: boolean) => void;
  /** The number of repeated calls that have been failing for long. */
  #stalled = 0;
  /** When the first and the last of the proposals in a row have failed, in monotonic ms. */
  #refused: { readonly since: number; readonly last: number } | undefined;
  /** A proposal that has failed. If it is stored after all, nothing has come of it. */
  #void: Pick<Version, "text" | "record"> | undefined;
  #warnedAt = -Infinity;

  /** `onAway` is told whether this member can use the store. */
  constructor(host: JobHost, witness: Witness, name: string, onAway: (isAway: boolean) => void) {
    this.#host = host;
    this.#witness = witness;
    this.#name = name;
    this.#key = jobKey(host.settings.cluster, name);
    this.#onAway = onAway;
  }

  /** Reads until the store answers. */
  async read(signal: AbortSignal): Promise<Version> {
    return this.#note(await this.#retry(signal, (call) => this.#get(this.#key, call)));
  }

  /** Writes until the store answers. Returns undefined if another member has replaced `base` first. */
  async replace(base: Version, record: JobRecord, signal: AbortSignal): Promise<Version | undefined> {
    const next = formatJob(record);
    const version = this.#note(await this.#retry(signal, (call) => this.#put(this.#key, base.text, next, call)));
    return version.text === next ? version : undefined;
  }

  /** Tries once, because what to write depends on the time. Returns undefined if that fails or comes too late. */
  async propose(base: Version, record: JobRecord, signal: AbortSignal): Promise<Version | undefined> {
    const next = formatJob(record);
    let stored: string | undefined;
    try {
      if (base.text === undefined) await this.#addName(signal);
      stored = await this.#limit(signal, (call) => this.#put(this.#key, base.text, next, call));
      this.#refused = undefined;
    } catch (error) {
      this.#void = { text: next, record: base.record };
      if (signal.aborted || error instanceof JobError) throw error;
      const last = this.#host.clock.now();
      const isAgain = last - (this.#refused?.last ?? -Infinity) < WRITES_AGAIN;
      this.#refused = { since: isAgain ? this.#refused!.since : last, last };
      if (this.#review()) this.#warn(error);
      return undefined;
    }
    if (stored === next && this.#void?.text === next) this.#void = this.known = undefined;
    const version = this.#note(stored);
    return stored === next ? version : undefined;
  }

  #note(text: string | undefined): Version {
    this.#review();
    if (this.known !== undefined && this.known.text === text) return this.known;
    const { record } = text !== undefined && text === this.#void?.text
      ? this.#void
      : { record: text === undefined ? undefined : parseJob(text, this.#key) };
    return this.known = { text, record, seenAt: this.#host.clock.now() };
  }

  /** Tells and returns whether the store is away. */
  #review(): boolean {
    const { clock, settings: { timeout } } = this.#host;
    const { since = Infinity, last = -Infinity } = this.#refused ?? {};
    const isAway = this.#stalled > 0 || (last - since >= STORE_AWAY * timeout && clock.now() - last < WRITES_AGAIN);
    if (!isAway && this.#refused === undefined) this.#warnedAt = -Infinity;
    this.#onAway(isAway);
    return isAway;
  }

  #addName(signal: AbortSignal): Promise<void> {
    const add = async (): Promise<void> => {
      const key = jobKey(this.#host.settings.cluster);
      let text = await this.#limit(signal, (call) => this.#get(key, call));
      for (;;) {
        const names = text === undefined ? [] : parseNames(text, key);
        if (names.includes(this.#name)) return;
        const next = formatNames([...names, this.#name]);
        if (names.length >= LIMITS.jobs || textBytes(next) > LIMITS.recordBytes) {
          throw new JobError(
            `Cannot record the job ${describe(this.#name)}: the cluster has ${names.length} jobs, and there is room ` +
              `for ${LIMITS.jobs} whose names take ${LIMITS.recordBytes} bytes in all. Give new jobs another "store"`,
          );
        }
        text = await this.#limit(signal, (call) => this.#put(key, text, next, call));
      }
    };
    const added = (additions.get(this.#witness) ?? Promise.resolve()).then(add, add);
    additions.set(this.#witness, added);
    return unlessAborted(added, signal);
  }

  async #get(key: string, signal: AbortSignal): Promise<string | undefined> {
    const text: unknown = await this.#witness.read(key, signal) ?? undefined;
    if (text === undefined || typeof text === "string") return text;
    throw new TypeError(`its read() must return a string or undefined, got ${describe(text)}`);
  }

  /** Returns what is stored afterwards. That is `next` also if only the answer was lost. */
  async #put(
    key: string,
    expected: string | undefined,
    next: string,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    let failure: unknown = new Error("its swap() returns false, although the record is unchanged");
    try {
      if (await this.#witness.swap(key, expected, next, signal) === true) return next;
    } catch (error) {
      failure = error;
    }
    const text = await this.#get(key, signal);
    if (text === expected) throw failure;
    return text;
  }

  async #retry<Result>(signal: AbortSignal, call: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const { clock, settings: { timeout } } = this.#host;
    const backoff = new Backoff(STORE_RETRY.first, STORE_RETRY.longest, clock);
    let isStalled = false;
    const cancel = clock.after(STORE_AWAY * timeout, () => {
      isStalled = true;
      this.#stalled += 1;
      this.#review();
    });
    try {
      for (;;) {
        try {
          return await this.#limit(signal, call);
        } catch (error) {
          signal.throwIfAborted();
          if (isStalled) this.#warn(error);
        }
        await pause(clock, backoff.next(), signal);
      }
    } finally {
      cancel();
      if (isStalled) this.#stalled -= 1;
    }
  }

  #warn(error: unknown): void {
    const { clock, warn } = this.#host;
    if (clock.now() - this.#warnedAt < WARNS_AGAIN) return;
    this.#warnedAt = clock.now();
    warn(`The job ${describe(this.#name)} waits, because its store fails: ${Object(error).message || describe(error)}`);
  }

  /** A store may ignore the signal, so the call is also abandoned. */
  async #limit<Result>(signal: AbortSignal, call: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    signal.throwIfAborted();
    const controller = new AbortController();
    const patience = LIMITS.witnessPatience;
    const callOffs = [
      this.#host.clock.after(patience, () => controller.abort(new Error(`no answer within ${patience} ms`))),
      onAbort(signal, () => controller.abort(signal.reason)),
    ];
    try {
      return await unlessAborted(call(controller.signal), controller.signal);
    } finally {
      for (const callOff of callOffs) callOff();
    }
  }
}
