/**
 * The commands that operators have given to a cluster's jobs, such as pause, trigger and cancel. A job's control is the
 * combined effect of its commands. The latest controls of all jobs share one stored text, so that one read finds them
 * all and one swap changes any of them. When that text is full, its oldest entries move to a key for each job.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { textBytes } from "../../core/message/size.ts";
import { hashOf } from "../../core/util/hash.ts";
import type { Caller, StoreClient } from "./client.ts";
import { isText, isTime, isTrue, isWhole, listOf, optional, parseIfKind, parseStored, shaped } from "./format.ts";
import { isIdAt, type Retriable, retriableIn } from "./firing.ts";
import { isRunning, jobKey, type JobRecord, type RunInfo } from "./record.ts";

const COMMANDS_FIELD = "democracy-commands";
const COMMANDS_FORMAT = 1;
const COMMANDS_LOGGED = 20;

/** The times after `from` and up to `to`. */
export type Span = readonly [from: number, to: number];

/** The effect of all commands to one job. Times are in ms since the Unix epoch. */
export interface Control {
  readonly isPaused?: true;
  /** When the last pause began. A stored pause may lack it, and all firings before that pause then count as paused. */
  readonly pausedAt?: number;
  /** Earlier pauses whose firings the job had not yet passed over when the last pause began. */
  readonly earlierPauses?: readonly Span[];
  /** When a pause last ended. */
  readonly resumedAt?: number;
  /** The time of an operator's trigger. It is removed once the triggered run is known to have begun. */
  readonly trigger?: number;
  /**
   * The time of the last trigger, which stays after its run has begun. The record's `trigger` cannot serve for this,
   * because a retry of an older firing lowers it.
   */
  readonly lastTrigger?: number;
  /**
   * The time of the last trigger during the current pause. Only its firing gets further attempts while the job is
   * paused.
   */
  readonly exempt?: number;
  /** The {@linkcode runIdOf} of the last run that was cancelled. */
  readonly cancelled?: string;
  /** When a run or its further attempts were last cancelled. */
  readonly cancelledAt?: number;
  /**
   * The ids of the firings that an operator has retried. An id has an effect only while the job's record lists that
   * firing as given up or cancelled.
   */
  readonly retries?: readonly string[];
  /**
   * The given-up firings that an operator has dismissed, each named by the start of its last run. A firing that is
   * retried and given up again has another start, and so counts as undone again.
   */
  readonly dismissed?: readonly number[];
  /** Rises with each change of the commands, and is roughly the time of the change. */
  readonly serial?: number;
}

/** An operator's command, as the web page lists it. */
export interface LoggedCommand {
  readonly name: string;
  readonly verb: string;
  readonly at: number;
}

/** A job's next control with the command that causes it, or undefined to leave it. */
type NextControl = (Control & { readonly command?: LoggedCommand }) | undefined;

/** Computes a job's next control from its current one. It is called again after each conflicting write. */
export type ControlChange = (control: Control) => NextControl | Promise<NextControl>;

/** A job's control as of one change. */
export interface ControlEntry extends Control {
  readonly name: string;
  readonly serial: number;
}

/** One text of commands. */
export interface Commands {
  /**
   * Sorted by `serial`, the oldest first. A serial is at least the time of its change, so that serials keep rising even
   * after the store has lost this text.
   */
  readonly entries: readonly ControlEntry[];
  /** The serial of the last entry that has moved to its job's own key, or 0. */
  readonly moved: number;
  /** The latest commands, oldest first, for display only. */
  readonly log?: readonly LoggedCommand[];
}

/** Returns an id that is unique among a job's runs. It needs no runner, because two runners never share a token. */
export function runIdOf({ token, at, attempt, startedAt }: RunInfo): string {
  return [token, at, attempt, startedAt].join("-");
}

/** Returns the time of the trigger whose run has not begun, if there is one. */
export function pendingTrigger({ trigger }: Control, record: JobRecord | undefined): number | undefined {
  return trigger === record?.trigger ? undefined : trigger;
}

/** Returns the firings whose retry has not begun, the earliest first. */
export function pendingRetries({ retries }: Control, record: JobRecord | undefined): Retriable[] {
  return retries === undefined ? [] : retriableIn(record).filter(({ id }) => retries.includes(id)).reverse();
}

/**
 * Returns the ids of the retries that must stay in the commands: those that have not begun, and the one whose run is in
 * progress, because its claim may still be withdrawn.
 */
export function retriesToKeep(control: Control, record: JobRecord | undefined): string[] {
  const claimed = isRunning(record) ? control.retries?.findLast((id) => isIdAt(id, record!.last!.at)) : undefined;
  return [...new Set(pendingRetries(control, record).map(({ id }) => id).concat(claimed ?? []))];
}

/** Whether the commands hold this entry or a later one of the same job, or the entry has moved to the job's own key. */
export function isStoredIn({ entries, moved }: Commands, { name, serial }: ControlEntry): boolean {
  return serial <= moved || entries.some((each) => each.name === name && each.serial >= serial);
}

/** Returns the serial of the latest change, or 0. */
function serialOf({ entries }: Commands): number {
  return entries.at(-1)?.serial ?? 0;
}

/** Returns a hash by which members compare their commands. It omits the log, which is only for display. */
export function versionOf({ entries, moved }: Commands): number {
  return hashOf(formatCommands({ entries, moved }));
}

/** The commands of one cluster in one store. Each method rejects if a call fails, or with a JobError. */
export class CommandStore {
  readonly #client: StoreClient;
  readonly #key: string;

  constructor(client: StoreClient, cluster: string) {
    this.#client = client;
    this.#key = `${jobKey(cluster)}-commands`;
  }

  /** Reads the latest commands. Writes back those of the `remembered` entries that the store has lost. */
  async read(caller: Caller, remembered?: Commands): Promise<Commands> {
    const restore = this.#rewriter((commands) => commands, caller, remembered);
    return parseCommands(await this.#client.update(this.#key, restore, caller), this.#key);
  }

  /** Returns a job's control as of `latest` or later. That takes a read if its entry may have moved. */
  async controlOf(name: string, latest: Commands, caller: Caller): Promise<Control> {
    const entry = latest.entries.find((each) => each.name === name);
    if (entry !== undefined || latest.moved === 0) return entry ?? {};
    const key = `${this.#key}/${name}`;
    return parseCommands(await this.#client.get(key, caller), key).entries[0] ?? {};
  }

  /**
   * Stores the control that `change` returns for a job, if any. Restores lost entries and returns the commands, like
   * `read`.
   */
  async change(
    name: string,
    change: ControlChange,
    caller: Caller,
    remembered?: Commands,
  ): Promise<Commands> {
    const withChange = async (before: Commands): Promise<Commands> => {
      const control = await change(await this.controlOf(name, before, caller));
      if (control === undefined) return before;
      const { isPaused, resumedAt, trigger, exempt, cancelled, command } = control;
      const entry = {
        name,
        serial: Math.max(serialOf(before) + 1, Math.floor(this.#client.clock.wall())),
        isPaused,
        pausedAt: control.pausedAt,
        earlierPauses: control.earlierPauses,
        resumedAt,
        trigger,
        exempt,
        cancelled,
        cancelledAt: control.cancelledAt,
        lastTrigger: control.lastTrigger,
        retries: control.retries,
        dismissed: control.dismissed,
      };
      return await this.#with(command ? withLogged(before, command) : before, [entry], caller);
    };
    const rewrite = this.#rewriter(withChange, caller, remembered);
    return parseCommands(await this.#client.updateShared(this.#key, rewrite, caller), this.#key);
  }

  /**
   * Returns a function that maps the stored text to its replacement: it restores the `remembered` entries that the
   * store has lost, and then applies `change`. It returns undefined if neither changes anything.
   */
  #rewriter(
    change: (commands: Commands) => Commands | Promise<Commands>,
    caller: Caller,
    remembered: Commands | undefined,
  ): (text: string | undefined) => Promise<string | undefined> {
    return async (text) => {
      const stored = parseCommands(text, this.#key);
      const next = await change(remembered === undefined ? stored : await this.#restored(stored, remembered, caller));
      return next === stored ? undefined : formatCommands(next);
    };
  }

  async #restored(stored: Commands, remembered: Commands, caller: Caller): Promise<Commands> {
    const lost = remembered.entries.filter((entry) => !isStoredIn(stored, entry));
    if (lost.length === 0) return stored;
    return await this.#with({ ...stored, moved: Math.max(stored.moved, remembered.moved) }, lost, caller);
  }

  /** Adds entries, which replace their jobs' earlier ones. Moves the oldest until the text fits. */
  async #with(before: Commands, added: readonly ControlEntry[], caller: Caller): Promise<Commands> {
    const kept = before.entries.filter(({ name }) => !added.some((each) => each.name === name));
    const entries = [...kept, ...added].sort((one, other) => one.serial - other.serial);
    const { log } = before;
    let { moved } = before;
    while (textBytes(formatCommands({ entries, moved, log })) > LIMITS.recordBytes) {
      moved = Math.max(moved, await this.#move(entries.shift()!, caller));
    }
    return { entries, moved, log };
  }

  /** Copies an entry to its job's own key, unless a later entry is stored there. Returns the entry's serial. */
  async #move(entry: ControlEntry, caller: Caller): Promise<number> {
    const key = `${this.#key}/${entry.name}`;
    const replace = (text: string | undefined): string | undefined =>
      serialOf(parseCommands(text, key)) < entry.serial
        ? formatCommands({ entries: [entry], moved: entry.serial })
        : undefined;
    await this.#client.updateFrom(key, undefined, replace, caller);
    return entry.serial;
  }
}

/** Whether a stored text holds the commands of a single job under its own key, and none of them has any effect. */
export function isEmptyCommands(text: string): boolean {
  const [entry] = parseIfKind(text, COMMANDS_FIELD, parseCommands)?.entries ?? [];
  if (entry === undefined) return false;
  const { name, serial } = entry;
  return text === formatCommands({ entries: [{ name, serial }], moved: serial });
}

/** Adds a command to the log. It drops an equal entry, which a swap whose answer was lost may have added already. */
function withLogged({ entries, moved, log = [] }: Commands, command: LoggedCommand): Commands {
  const others = log.filter(({ name, verb, at }) =>
    name !== command.name || verb !== command.verb || at !== command.at
  );
  return { entries, moved, log: [...others, command].slice(-COMMANDS_LOGGED) };
}

function formatCommands({ entries, moved, log }: Commands): string {
  return JSON.stringify({ [COMMANDS_FIELD]: COMMANDS_FORMAT, moved, entries, log });
}

function parseCommands(text: string | undefined, key: string): Commands {
  if (text === undefined) return { entries: [], moved: 0 };
  const isEntry = shaped({
    name: isText,
    serial: isWhole,
    isPaused: optional(isTrue),
    pausedAt: optional(isTime),
    earlierPauses: optional(listOf((span) => Array.isArray(span) && isTime(span[0]) && isTime(span[1]))),
    resumedAt: optional(isTime),
    trigger: optional(isTime),
    lastTrigger: optional(isTime),
    exempt: optional(isTime),
    cancelled: optional(isText),
    cancelledAt: optional(isTime),
    retries: optional(listOf(isText)),
    dismissed: optional(listOf(isTime)),
  });
  const log = optional(listOf(shaped({ name: isText, verb: isText, at: isTime })));
  const kind = { field: COMMANDS_FIELD, newest: COMMANDS_FORMAT };
  return parseStored(text, key, kind, { moved: isWhole, entries: listOf(isEntry), log });
}
