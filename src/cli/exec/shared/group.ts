/**
 * Finds out whether anything still runs in the process group of a command, or on Linux in its POSIX session. The leader
 * of both is the guard (guard.ts), the process that watches the command. Sending signal 0 to the group cannot answer
 * that: it also succeeds for the guard itself, and for zombies that nobody reaps.
 *
 * @module
 */

import { execFile } from "node:child_process";
import process from "node:process";
import { hasOwnProc, listPids, parseStat, type ProcessStat, readOf, scan } from "./proc.ts";
import { trySignal } from "./signals.ts";

/** How many times one search lists the processes, to find those that were forked meanwhile. */
const MAX_LISTINGS = 8;

/** The process group and session of a guard and its command. */
export class Group {
  readonly #id: number;
  /** The pid of the running process that the last search found. While that process runs, no new search is needed. */
  #lastFound: number | undefined;

  /** `id` is the pid of the guard. */
  constructor(id: number) {
    this.#id = id;
  }

  /** Whether a process other than the guard runs there. True if that cannot be found out. */
  async isBusy(): Promise<boolean> {
    try {
      return process.platform === "linux" ? await this.#searchProc() : await isBusyByPs(this.#id);
    } catch {
      return true;
    }
  }

  /** Whether all that runs there shares the guard's control group. False if that cannot be found out. */
  async isInOneCgroup(): Promise<boolean> {
    if (process.platform !== "linux") return true;
    try {
      if (!hasOwnProc()) return false;
      const home = readOf(this.#id, "cgroup");
      for await (const stat of scan(listPids())) {
        if (!this.#has(stat) || readOf(stat.pid, "cgroup") === home) continue;
        // With cgroup v1, an exiting process is listed in the root control group. That does not mean that it has moved.
        if (parseStat(readOf(stat.pid, "stat"))?.isExiting === false) return false;
      }
      return true;
    } catch {
      return false;
    }
  }

  async #searchProc(): Promise<boolean> {
    if (this.#lastFound !== undefined && await this.#findsAny([this.#lastFound])) return true;
    if (!hasOwnProc()) return true;
    const seen = new Set([this.#id]);
    for (let listing = 0; listing < MAX_LISTINGS; listing++) {
      const unseen = listPids().filter((pid) => !seen.has(pid));
      if (unseen.length === 0) return false;
      if (await this.#findsAny(unseen)) return true;
      for (const pid of unseen) seen.add(pid);
    }
    return true;
  }

  async #findsAny(pids: readonly number[]): Promise<boolean> {
    for await (const stat of scan(pids)) {
      if (!this.#has(stat)) continue;
      this.#lastFound = stat.pid;
      return true;
    }
    return false;
  }

  /** Outside the group, a process of another user does not count, because nothing would ask it to end. */
  #has({ pid, group, session }: ProcessStat): boolean {
    return group === this.#id || (session === this.#id && trySignal(pid, 0));
  }
}

/** {@linkcode Group.isBusy} for systems without `/proc`. Rejects if `ps` fails. */
export function isBusyByPs(group: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const ps = execFile("ps", ["-A", "-o", "pid=", "-o", "pgid=", "-o", "stat="], (error, table) => {
      if (error) return reject(error);
      const rows = table.split("\n").map((row) => row.trim().split(/\s+/u));
      resolve(rows.some(([pid, itsGroup, state = ""]) => {
        const isOwn = Number(pid) === group || Number(pid) === ps.pid;
        return Number(itsGroup) === group && !isOwn && !state.startsWith("Z");
      }));
    });
  });
}
