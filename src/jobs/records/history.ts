/**
 * A job's recent runs. They are stored under a key of their own, beside the job's record.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { textBytes } from "../../core/message/size.ts";
import type { Caller, StoreClient } from "./client.ts";
import { isOfKind, listOf, parseStored } from "./format.ts";
import { isRun, isSameRun, jobKey, type RunInfo } from "./record.ts";
import type { Throttle } from "./throttle.ts";

const HISTORY_FIELD = "democracy-history";
const HISTORY_FORMAT = 1;
/** The most runs in a history. With long errors fewer fit into the text, but always at least ten. */
const HISTORY_RUNS = 20;
const HISTORY_CHECKS = { runs: listOf(isRun) };
const NO_RUNS = formatHistory([]);

/** Adds runs to one job's history in the background. If a write fails, its runs are kept for the next write. */
export class History {
  readonly #client: StoreClient;
  readonly #throttle: Throttle;
  readonly #key: string;
  readonly #caller: Caller;
  /** What is believed to be stored, which spares a read before each write. */
  #text: string | undefined;
  #latest: RunInfo | null = null;
  #waiting: RunInfo[] = [];
  #isWriting = false;

  constructor(client: StoreClient, throttle: Throttle, cluster: string, name: string, signal: AbortSignal) {
    this.#client = client;
    this.#throttle = throttle;
    this.#key = historyKey(cluster, name);
    this.#caller = { signal, priority: "history" };
  }

  /** Adds a run that has ended, unless the history has it. Also repeats a write that has failed. */
  add(run: RunInfo | null): void {
    if (run === null) return;
    const isKnown = isSameRun(run, this.#latest) && run.isCancelled === this.#latest!.isCancelled;
    if (!isKnown) this.#waiting = merged([run], this.#waiting);
    this.#latest = run;
    if (!this.#isWriting && this.#waiting.length > 0) void this.#write();
  }

  async #write(): Promise<void> {
    this.#isWriting = true;
    const admitted = this.#throttle.enter(this);
    if (admitted !== undefined) await admitted;
    try {
      while (this.#waiting.length > 0) {
        const runs = this.#waiting;
        const withRuns = (text: string | undefined): string =>
          formatHistory(merged(runs, parseHistory(text, this.#key)));
        this.#text = await this.#client.updateFrom(this.#key, this.#text, withRuns, this.#caller);
        this.#waiting = this.#waiting.filter((run) => !runs.includes(run));
      }
    } catch {
      // Nothing is logged here, because the calls for the job's record already report a failing store.
    }
    this.#throttle.leave(this);
    this.#isWriting = false;
  }
}

/** Returns a job's runs, the newest first. `last` is the one in its record. */
export async function readHistory(
  client: StoreClient,
  cluster: string,
  name: string,
  last: RunInfo | null,
  caller: Caller,
): Promise<RunInfo[]> {
  const key = historyKey(cluster, name);
  return merged(last === null ? [] : [last], parseHistory(await client.get(key, caller), key));
}

/** Forgets a job's runs. */
export async function clearHistory(
  client: StoreClient,
  cluster: string,
  name: string,
  caller: Caller,
): Promise<void> {
  const key = historyKey(cluster, name);
  await client.update(key, (text) => text && NO_RUNS, caller);
}

/** Whether a stored text is a job's history. */
export function isHistory(text: string): boolean {
  return isOfKind(text, HISTORY_FIELD);
}

/** Whether a stored text is a history that was cleared. */
export function isEmptyHistory(text: string): boolean {
  return text === NO_RUNS;
}

function historyKey(cluster: string, name: string): string {
  return `${jobKey(cluster)}-history/${name}`;
}

/**
 * Merges runs, the newest first. They are sorted by token, because tokens never fall while clocks may differ. Runs that
 * share a token have the same runner, so their start times can be compared.
 */
function merged(added: readonly RunInfo[], stored: readonly RunInfo[]): RunInfo[] {
  const others = stored.filter((run) => !added.some((each) => isSameRun(each, run)));
  const runs = [...added, ...others].sort((one, other) => other.token - one.token || other.startedAt - one.startedAt);
  return runs.slice(0, HISTORY_RUNS);
}

function formatHistory(runs: readonly RunInfo[]): string {
  const text = JSON.stringify({ [HISTORY_FIELD]: HISTORY_FORMAT, runs });
  return textBytes(text) <= LIMITS.recordBytes ? text : formatHistory(runs.slice(0, -1));
}

function parseHistory(text: string | undefined, key: string): readonly RunInfo[] {
  if (text === undefined) return [];
  const kind = { field: HISTORY_FIELD, newest: HISTORY_FORMAT };
  return parseStored<{ runs: RunInfo[] }>(text, key, kind, HISTORY_CHECKS).runs;
}
