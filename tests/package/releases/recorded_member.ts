/**
 * A process that runs `programs/recorded.mjs`.
 *
 * @module
 */

import { type Project, Running } from "./projects.ts";
import type { Store } from "./stores.ts";
import type { Edge } from "./upgrade.ts";

/** The schedule fires this often, in ms. */
export const PERIOD = 1000;

/** The start of a schedule's work. `due` is in ms since the Unix epoch, and `at` in monotonic microseconds. */
export interface Firing {
  readonly due: number;
  readonly attempt: number;
  readonly token: number;
  readonly at: number;
}

/** What the program prints, by type. */
interface Lines {
  /** `waited` is the ms since the member's start. */
  readonly begin: Edge & { readonly waited: number };
  readonly end: Edge;
  readonly firing: Firing & { readonly waited: number };
  /** What `jobAdmin` shows as the member closes: the paused jobs, and the start of each run in the schedule's history. */
  readonly control: { readonly paused: readonly string[]; readonly history: readonly number[] };
  /** The work of `runOnce` runs. */
  readonly migration: { readonly attempt: number };
  /** `runOnce` has resolved. */
  readonly migrated: object;
  /** The process did not run for a quarter of a `timeout`. */
  readonly stall: object;
  readonly view: {
    readonly isReady: boolean;
    readonly leader?: string;
    readonly members: number;
    readonly voters: readonly string[];
    readonly why: string | null;
  };
}

/** The program's settings. All others are options of the member. */
export interface Settings {
  readonly cluster: string;
  readonly port: number;
  readonly timeout: number;
  /** The wall clock at the start. It needs `isolation: "none"`. */
  readonly wall?: number;
  /** Declares the schedule. Its work takes that many ms, and never ends in the firing with the number `hangsAt`. */
  readonly tick?: { readonly takes: number; readonly hangsAt?: number };
  /** The name of a second `runOnce`. */
  readonly newJob?: string;
  /** Declares a second schedule, and pauses it. */
  readonly pauses?: boolean;
  readonly [option: string]: unknown;
}

/** A member with a witness, a migration and a schedule. */
export class RecordedMember extends Running {
  readonly source: string;

  constructor(project: Project, { address }: Store, settings: Settings, env: Readonly<Record<string, string>> = {}) {
    super(project, ["recorded.mjs", JSON.stringify({ store: address, interval: 100, ...settings })], env);
    this.source = `127.0.0.1:${settings.port}`;
  }

  /** Returns the lines of a type so far. */
  said<Type extends keyof Lines>(type: Type): Lines[Type][] {
    return this.lines.filter((line) => line.startsWith(`{"type":"${type}"`)).map((line) => JSON.parse(line));
  }

  get view(): Lines["view"] | undefined {
    const line = this.lines.findLast((each) => each.startsWith('{"type":"view"'));
    return line === undefined ? undefined : JSON.parse(line);
  }

  /** Its last view and its errors, for a failure's message. */
  get report(): string {
    return `${JSON.stringify(this.view)}\n${this.stderr.slice(-1000)}`;
  }
}
