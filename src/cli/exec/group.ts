/**
 * Finds out whether anything still runs in the process group of a command. The group's leader is the guard (guard.ts),
 * the process that watches the command. Sending signal 0 to the group cannot answer that: it also succeeds for the
 * guard itself, and for zombies that nobody reaps.
 *
 * @module
 */

import { execFile } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import process from "node:process";
import { codeOf } from "../../base/error_code.ts";

/** How many times one search lists the processes, to find those that were forked meanwhile. */
const MOST_LISTINGS = 8;
/** `PF_EXITING` among the flags in `/proc/PID/stat`. */
const EXITING = 0x4;

/** The process group of a guard and its command. */
export class Group {
  readonly #id: number;
  /** The pid of the running process that the last search found. While that process runs, no new search is needed. */
  #lastFound: string | undefined;

  /** `id` is the pid of the guard. */
  constructor(id: number) {
    this.#id = id;
  }

  /** Whether a process other than the guard runs in the group. True if that cannot be found out. */
  async isBusy(): Promise<boolean> {
    try {
      return process.platform === "linux" ? await this.#searchProc() : await isBusyByPs(this.#id);
    } catch {
      return true;
    }
  }

  /** Whether all that runs in the group shares the guard's control group. False if that cannot be found out. */
  async isInOneCgroup(): Promise<boolean> {
    if (process.platform !== "linux") return true;
    try {
      if (!await isOwnProc()) return false;
      const home = await readOf(String(this.#id), "cgroup");
      for (const pid of await listProc()) {
        if (!await this.#runs(pid) || await readOf(pid, "cgroup") === home) continue;
        // With cgroup v1, an exiting process is listed in the root control group. That does not mean that it has moved.
        const stat = await readOf(pid, "stat");
        if (stat !== undefined && (Number(fieldsOf(stat)[6]) & EXITING) === 0) return false;
      }
      return true;
    } catch {
      return false;
    }
  }

  async #searchProc(): Promise<boolean> {
    if (this.#lastFound !== undefined && await this.#runs(this.#lastFound)) return true;
    if (!await isOwnProc()) return true;
    const seen = new Set([String(this.#id)]);
    for (let listing = 0; listing < MOST_LISTINGS; listing++) {
      const unseen = (await listProc()).filter((pid) => !seen.has(pid));
      if (unseen.length === 0) return false;
      for (const pid of unseen.reverse()) {
        seen.add(pid);
        if (!await this.#runs(pid)) continue;
        this.#lastFound = pid;
        return true;
      }
    }
    return true;
  }

  async #runs(pid: string): Promise<boolean> {
    const stat = await readOf(pid, "stat");
    return stat !== undefined && runsIn(this.#id, stat);
  }
}

/**
 * Whether /proc belongs to the PID namespace of this process. The /proc of another namespace numbers processes
 * differently.
 */
async function isOwnProc(): Promise<boolean> {
  return Number.parseInt(await readFile("/proc/self/stat", "utf8")) === process.pid;
}

async function listProc(): Promise<string[]> {
  return (await readdir("/proc")).filter((name) => /^\d+$/u.test(name));
}

/** Reads one of a process's files. Returns undefined if the process has ended, or is another user's. */
async function readOf(pid: string, file: "stat" | "cgroup"): Promise<string | undefined> {
  try {
    return await readFile(`/proc/${pid}/${file}`, "utf8");
  } catch (error) {
    // If the read fails for lack of file descriptors or memory, the process may well be running, so it must not count
    // as ended.
    if (["EMFILE", "ENFILE", "ENOMEM"].includes(codeOf(error) ?? "")) throw error;
    return undefined;
  }
}

/** Returns the fields of a `/proc/PID/stat` after the name, which may contain spaces and parentheses. */
function fieldsOf(stat: string): string[] {
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
}

/** Whether the process with this `/proc/PID/stat` runs in the group. */
export function runsIn(group: number, stat: string): boolean {
  const fields = fieldsOf(stat);
  const [state, , itsGroup] = fields;
  const threads = Number(fields[17]);
  // A process also shows as a zombie if only its first thread has ended.
  return Number(itsGroup) === group && (state !== "Z" || threads > 1);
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
