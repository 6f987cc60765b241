/**
 * What operators have asked of a cluster's jobs. The latest commands share one text, so that one read finds them all, and
 * one swap gives one. When that is full, the oldest move to a key for each job. Commit 0becef5 leaves both alone.
 *
 * @module
 */

import { LIMITS } from "../base/limits.ts";
import { textBytes } from "../core/message/size.ts";
import type { StoreCalls } from "./calls.ts";
import { isText, isTime, isTrue, isWhole, listOf, optional, parseStored, shaped } from "./format.ts";
import { jobKey } from "./record.ts";

const COMMANDS_FIELD = "democracy-commands";
const COMMANDS_FORMAT = 1;

/** The effect of all commands to one job. Times are in ms since the Unix epoch. */
export interface Control {
  readonly isPaused?: true;
  /** No firing up to this time is made up. */
  readonly resumedAt?: number;
  /** When a run was asked for, until it is known to have begun. */
  readonly trigger?: number;
}

/** A job's control as of one change. */
export interface Entry extends Control {
  readonly name: string;
  readonly serial: number;
}

/** One text of commands. */
export interface Commands {
  /** The oldest first. Serials rise, and follow the clock so that they still do after the store has lost the text. */
  readonly entries: readonly Entry[];
  /** The serial of the last entry that has moved to its job's own key, or 0. */
  readonly moved: number;
}

/** Returns the serial of the latest change, or 0. */
export function serialOf({ entries }: Commands): number {
  return entries.at(-1)?.serial ?? 0;
}

/** The commands of one cluster in one store. Each method rejects if a call fails, or with a JobError. */
export class CommandStore {
  readonly #calls: StoreCalls;
  readonly #key: string;

  constructor(calls: StoreCalls, cluster: string) {
    this.#calls = calls;
    this.#key = `${jobKey(cluster)}-commands`;
  }

  /** Reads the latest commands. If the store has lost the `remembered` ones, writes them back. */
  async read(signal: AbortSignal, remembered?: Commands): Promise<Commands> {
    const key = this.#key;
    const restore = (text: string | undefined): string | undefined =>
      remembered && serialOf(parseCommands(text, key)) < serialOf(remembered) ? formatCommands(remembered) : undefined;
    return parseCommands(await this.#calls.update(key, await this.#calls.get(key, signal), restore, signal), key);
  }

  /** Returns a job's control as of `latest` or later. That takes a read if its entry may have moved. */
  async controlOf(name: string, latest: Commands, signal: AbortSignal): Promise<Control> {
    const entry = latest.entries.find((each) => each.name === name);
    if (entry !== undefined || latest.moved === 0) return entry ?? {};
    const key = `${this.#key}/${name}`;
    return parseCommands(await this.#calls.get(key, signal), key).entries[0] ?? {};
  }

  /** Stores what `change` makes of a job's control, unless it returns undefined. Returns the serial of the latest change. */
  async change(
    name: string,
    now: number,
    change: (control: Control) => Control | undefined,
    signal: AbortSignal,
  ): Promise<number> {
    const key = this.#key;
    const stored = await this.#calls.update(key, await this.#calls.get(key, signal), async (text) => {
      const before = parseCommands(text, key);
      const control = change(await this.controlOf(name, before, signal));
      if (control === undefined) return undefined;
      const { isPaused, resumedAt, trigger } = control;
      const entry = { name, serial: Math.max(serialOf(before) + 1, Math.floor(now)), isPaused, resumedAt, trigger };
      const entries = [...before.entries.filter((each) => each.name !== name), entry];
      let { moved } = before;
      while (textBytes(formatCommands({ entries, moved })) > LIMITS.recordBytes) {
        moved = await this.#move(entries.shift()!, signal);
      }
      return formatCommands({ entries, moved });
    }, signal);
    return serialOf(parseCommands(stored, key));
  }

  /** Copies an entry to its job's key, unless that has a later one. Returns its serial. */
  async #move(entry: Entry, signal: AbortSignal): Promise<number> {
    const key = `${this.#key}/${entry.name}`;
    const replace = (text: string | undefined): string | undefined =>
      serialOf(parseCommands(text, key)) < entry.serial ? formatCommands({ entries: [entry], moved: 0 }) : undefined;
    await this.#calls.update(key, undefined, replace, signal);
    return entry.serial;
  }
}

function formatCommands({ entries, moved }: Commands): string {
  return JSON.stringify({ [COMMANDS_FIELD]: COMMANDS_FORMAT, moved, entries });
}

function parseCommands(text: string | undefined, key: string): Commands {
  if (text === undefined) return { entries: [], moved: 0 };
  const isEntry = shaped({
    name: isText,
    serial: isWhole,
    isPaused: optional(isTrue),
    resumedAt: optional(isTime),
    trigger: optional(isTime),
  });
  const kind = { field: COMMANDS_FIELD, newest: COMMANDS_FORMAT };
  return parseStored(text, key, kind, { moved: isWhole, entries: listOf(isEntry) });
}
