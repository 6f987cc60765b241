/**
 * Logs trouble when it begins, when it has lasted, and when it is over.
 *
 * @module
 */

import { type Fields, type Log, secondsOf, type Subject } from "./events.ts";

/** Trouble is an error after this many ms. The waits after a crash or at a first start are shorter. */
export const LASTING = 30_000;
/** The most lines of each level for one trouble. */
const LOGGED_CAUSES = 5;
/** A member that has not tried for this many ms cannot tell whether the trouble has lasted, so a failure begins a new one. */
const UNTRIED = 600_000;

/** One sign of trouble. */
export interface Symptom {
  readonly text: string;
  readonly fields?: Fields;
  /** When the trouble began, if that was earlier. */
  readonly since?: number;
  /** Names its cause. Each cause gets a line of its own. */
  readonly topic?: string;
  /** Whether it is an error. By default it is, once it has lasted. */
  readonly isError?: boolean;
}

/** The trouble with one subject. Times are monotonic ms. */
export class TroubleLog {
  readonly #log: Log;
  readonly #subject: Subject;
  readonly #common: Fields | undefined;
  #failedAt = -Infinity;
  #open: { readonly since: number; readonly causes: Record<"warn" | "error", Set<string>> } | undefined;

  /** Each line gets the `common` fields. */
  constructor(log: Log, subject: Subject, common?: Fields) {
    this.#log = log;
    this.#subject = subject;
    this.#common = common;
  }

  /** Call it at each sign of the trouble. */
  fail(now: number, { text, fields, since = now, topic = "", isError }: Symptom): void {
    if (now - this.#failedAt > UNTRIED) this.#open = undefined;
    this.#failedAt = now;
    const open = this.#open ??= { since, causes: { warn: new Set(), error: new Set() } };
    const duration = Math.round(now - open.since);
    isError ??= duration >= LASTING;
    const level = isError ? "error" : "warn";
    // A store that restarts gives several reasons in a row. Numbers in them vary with each call.
    const cause = `${topic} ${isError ? fields?.reason ?? "" : ""}`.replaceAll(/\d+/gu, "");
    const told = open.causes[level];
    if (told.has(cause) || (told.size > 0 && open.causes.warn.has(cause)) || told.size >= LOGGED_CAUSES) return;
    told.add(cause);
    const whole = isError && duration >= LASTING ? `For ${secondsOf(duration)} now: ${text}` : text;
    this.#log(level, `${this.#subject}-failed`, whole, { ...this.#common, ...fields, duration });
  }

  /** Call it whenever all is well. */
  recover(now: number, text: string): void {
    if (this.#open === undefined) return;
    const duration = Math.round(now - this.#open.since);
    this.#open = undefined;
    this.#log("info", `${this.#subject}-recovered`, `${text}, after ${secondsOf(duration)}`, {
      ...this.#common,
      duration,
    });
  }
}
