/**
 * Finds and kills the processes of a command: those of the guard's POSIX session, and their descendants.
 *
 * A signal to the guard's process group misses some, because wrappers such as `timeout`, `su` and tini make groups or
 * sessions of their own. Nothing in `/proc` links an orphan in another session to the command. So the descendants are
 * _noted_ before a signal can end their parents. They are noted no earlier, so that a command can start a daemon.
 *
 * Without Linux's `/proc`, nothing is noted, and only the group is known.
 *
 * @module
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Group } from "./group.ts";
import { childrenByThread, hasOwnProc, listPids, type ProcessId, type ProcessStat, scan, statOf } from "./proc.ts";
import { trySignal } from "./signals.ts";

/** How many files one walk may read. A walk comes before SIGKILL, so it must be short however large the command is. */
const MAX_READS = 512;
/** The polling interval for killed processes, in ms. */
const EXIT_PERIOD = 5;

/** The processes of one command. The guard, the member and the courier each have their own view of them. */
export class ProcessTree {
  readonly #guard: number;
  readonly #group: Group;
  readonly #onNote: (() => void) | undefined;
  readonly #hasProc = hasOwnProc();
  /** The start of each noted process, by pid. */
  readonly #noted = new Map<number, number>();
  #searched: Promise<unknown> | undefined;

  /** `guard` is the guard's pid. `onNote` is called whenever further processes have been found. */
  constructor(guard: number, onNote?: () => void) {
    this.#guard = guard;
    this.#group = new Group(guard);
    this.#onNote = onNote;
  }

  get noted(): ProcessId[] {
    return [...this.#noted].map(([pid, start]) => ({ pid, start }));
  }

  /** Notes a child that this process has just spawned, and whose pid is therefore not reused. */
  noteChild(pid: number): ProcessId | undefined {
    const stat = this.#hasProc ? statOf(pid) : undefined;
    if (stat !== undefined) this.#note([stat]);
    return stat;
  }

  /** Takes over what the guard has noted. Ended processes are forgotten, or they would use up a walk's reads. */
  adopt(processes: readonly ProcessId[]): void {
    const pids = new Set(processes.map(({ pid }) => pid));
    for (const pid of this.#noted.keys()) if (!pids.has(pid)) this.#read(pid);
    this.#note(processes);
  }

  #note(processes: readonly ProcessId[]): void {
    const added = processes.filter((each) => !this.#isNoted(each));
    for (const { pid, start } of added) this.#noted.set(pid, start);
    if (added.length > 0) this.#onNote?.();
  }

  /** Whether the parent of a noted process is not one of the command's. */
  isOrphan({ parent }: ProcessStat): boolean {
    return parent !== this.#guard && !this.#noted.has(parent);
  }

  /** Notes the descendants of the noted processes, and returns all that run. */
  walk(): ProcessStat[] {
    const found = new Map<number, ProcessStat>();
    const steps = this.#descend(found);
    for (let reads = 0; reads < MAX_READS && !steps.next().done; reads++);
    const running = [...found.values()];
    this.#note(running);
    return running;
  }

  /**
   * Like `walk`, but also finds the orphans in the sessions that they lead, and has no limit. It reads all of `/proc`.
   */
  search(): Promise<ProcessStat[]> {
    const leaders = this.walk().filter(({ pid, session }) => pid === session).map(({ pid }) => pid);
    const found = this.#searchIn(new Set([this.#guard, ...leaders]));
    this.#searched = found;
    return found;
  }

  async #searchIn(sessions: ReadonlySet<number>): Promise<ProcessStat[]> {
    const found: ProcessStat[] = [];
    const othersByParent = new Map<number, ProcessStat[]>();
    try {
      for await (const stat of scan(this.#hasProc ? listPids() : [])) {
        if (stat.pid === this.#guard) continue;
        if (sessions.has(stat.session) || this.#isNoted(stat)) found.push(stat);
        else if (othersByParent.has(stat.parent)) othersByParent.get(stat.parent)!.push(stat);
        else othersByParent.set(stat.parent, [stat]);
      }
    } catch {
      // Those that were found must still be ended.
    }
    // A process that is older than its parent belonged to an earlier owner of that pid.
    for (const { pid, start } of found) found.push(...othersByParent.get(pid)?.filter((it) => it.start >= start) ?? []);
    this.#note(found);
    return found;
  }

  /** Whether any process other than the guard runs. */
  async isBusy(): Promise<boolean> {
    await this.#searched;
    const isNotedRunning = this.noted.some(({ pid }) =>
      pid !== this.#guard && this.#read(pid) !== undefined && trySignal(pid, 0)
    );
    return isNotedRunning || await this.#group.isBusy();
  }

  /** Kills all that a walk finds. The guard's group comes last, because the guard may be the caller. */
  kill(): void {
    for (const group of new Set(this.walk().map(({ group }) => group))) this.#killGroup(group);
    trySignal(-this.#guard, "SIGKILL");
  }

  /** Kills what has outlived the guard's group. Resolves with whether all has ended within `ms`. */
  async killRest(ms: number): Promise<boolean> {
    const deadline = performance.now() + ms;
    // The guard is dead. Its pid is free only once the session is empty, and may then name a stranger's session.
    const isReused = (): boolean => statOf(this.#guard)?.isExiting === false;
    while ((this.#hasProc || trySignal(-this.#guard, 0)) && await this.isBusy()) {
      for (const { pid } of isReused() ? this.noted : await this.search()) this.#killGroup(this.#read(pid)?.group);
      if (performance.now() >= deadline) return false;
      await sleep(EXIT_PERIOD);
    }
    return true;
  }

  /** A signal to a whole group also reaches a child that is being forked. */
  #killGroup(group: number | undefined): void {
    // `kill` has special meanings for 0 and 1.
    if (group !== undefined && group > 1 && group !== this.#guard) trySignal(-group, "SIGKILL");
  }

  /** Fills `found` breadth first, so that wrappers come before their many workers. Yields after each read. */
  *#descend(found: Map<number, ProcessStat>): Generator<void> {
    for (const pid of this.#noted.keys()) {
      const stat = this.#read(pid);
      if (stat !== undefined) found.set(pid, stat);
      yield;
    }
    for (const parent of found.keys()) {
      for (const children of childrenByThread(parent)) {
        yield;
        for (const pid of children.filter((each) => !found.has(each))) {
          const stat = statOf(pid);
          if (stat?.parent === parent) found.set(pid, stat);
          yield;
        }
      }
    }
  }

  /** Reads a noted process, or forgets it if it has ended. */
  #read(pid: number): ProcessStat | undefined {
    const stat = statOf(pid);
    if (stat !== undefined && this.#isNoted(stat)) return stat;
    this.#noted.delete(pid);
  }

  #isNoted({ pid, start }: ProcessId): boolean {
    return this.#noted.get(pid) === start;
  }
}
