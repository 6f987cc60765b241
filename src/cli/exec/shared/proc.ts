/**
 * Reads Linux's `/proc`.
 *
 * @module
 */

import { readdirSync, readFileSync } from "node:fs";
import process from "node:process";
import { setImmediate as turn } from "node:timers/promises";
import { codeOf } from "../../../base/error_code.ts";

/** `PF_EXITING` among the flags in `/proc/PID/stat`. */
const EXITING = 0x4;
/** How many files a scan reads before it lets timers run. Asynchronous reads would take many times as long. */
const SCAN_STEP = 16;

/** Names one process for good. A pid alone does not, because the system reuses it. */
export interface ProcessId {
  readonly pid: number;
  /** When it was started, in clock ticks since the boot. */
  readonly start: number;
}

/** A process that has not ended. */
export interface ProcessStat extends ProcessId {
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  readonly isExiting: boolean;
}

/** Parses a `/proc/PID/stat`. Returns undefined if the process has ended. */
export function parseStat(stat: string): ProcessStat | undefined {
  // The fields follow the name, which may contain spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const field = (index: number): number => Number(fields[index]);
  // A process also shows as a zombie if only its first thread has ended.
  if (stat === "" || (fields[0] === "Z" && field(17) <= 1)) return undefined;
  // A process that is being reaped shows no session. So does one whose session began outside this PID namespace.
  if (field(3) <= 0) return undefined;
  return {
    pid: Number.parseInt(stat),
    parent: field(1),
    group: field(2),
    session: field(3),
    isExiting: (field(6) & EXITING) !== 0,
    start: field(19),
  };
}

/** Whether there is a `/proc` of this process's PID namespace. That of another numbers processes differently. */
export function hasOwnProc(): boolean {
  return process.platform === "linux" && Number.parseInt(readNow("self/stat")) === process.pid;
}

/** Returns undefined if the process has ended or cannot be read. */
export function statOf(pid: number): ProcessStat | undefined {
  return parseStat(readNow(`${pid}/stat`));
}

/** Yields the children of each of the process's threads. A kernel without `children` files shows none. */
export function* childrenByThread(pid: number): Generator<number[]> {
  let threads: string[];
  try {
    threads = readdirSync(`/proc/${pid}/task`);
  } catch {
    return;
  }
  for (const thread of threads) yield readNow(`${pid}/task/${thread}/children`).split(" ").filter(Boolean).map(Number);
}

/** Lists all pids, the highest first. */
export function listPids(): number[] {
  return readdirSync("/proc").filter((name) => /^\d+$/u.test(name)).map(Number).reverse();
}

/** Yields those of the processes that run. */
export async function* scan(pids: readonly number[]): AsyncGenerator<ProcessStat> {
  for (const [index, pid] of pids.entries()) {
    if (index % SCAN_STEP === 0) await turn();
    const stat = parseStat(readOf(pid, "stat"));
    if (stat !== undefined) yield stat;
  }
}

/** Reads one of a process's files. The text is empty if the process has ended, or is another user's. */
export function readOf(pid: number, file: "stat" | "cgroup"): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch (error) {
    // If the read fails for lack of file descriptors or memory, the process may well be running, so it must not count
    // as ended.
    if (["EMFILE", "ENFILE", "ENOMEM"].includes(codeOf(error) ?? "")) throw error;
    return "";
  }
}

/** Never throws, because a kill follows. */
function readNow(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, "utf8");
  } catch {
    return "";
  }
}
