/**
 * Names network namespaces after their owning process. A later run can then clean up after killed runs without
 * disturbing concurrent ones.
 *
 * @module
 */

import { capture } from "../base/process.ts";

const PREFIX = "democracy";
/** Index of the start time in `/proc/PID/stat`, counted from after the process name. */
const START_FIELD = 19;

let networks = 0;

/** Returns a process's start time in ticks since boot, or undefined if it does not exist. */
function startOf(pid: number): string | undefined {
  try {
    const stat = Deno.readTextFileSync(`/proc/${pid}/stat`);
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ")[START_FIELD];
  } catch {
    return undefined;
  }
}

/** Returns a unique name prefix. */
export function ownName(): string {
  return `${PREFIX}_${Deno.pid}_${startOf(Deno.pid)}_${networks++}`;
}

/** Returns the directory from which `ip netns exec` takes a namespace's `/etc` files. */
export function furnitureOf(namespace: string): string {
  return `/etc/netns/${namespace}`;
}

/** Strips the run-specific name prefixes from the text. */
export function withoutOwnNames(text: string): string {
  return text.replaceAll(new RegExp(`${PREFIX}_\\d+_\\w+?_\\d+_`, "g"), "");
}

/** Whether the namespace's owner has exited. */
export function isLeftover(namespace: string): boolean {
  const [, pid, start] = new RegExp(`^${PREFIX}_(\\d+)_(\\d+)_\\d+_`).exec(namespace) ?? [];
  return pid !== undefined && startOf(Number(pid)) !== start;
}

/** Kills the processes in a namespace; returns how many there were. */
export async function killIn(namespace: string): Promise<number> {
  const { stdout } = await capture("ip", ["netns", "pids", namespace]);
  const pids = stdout.split("\n").map(Number).filter((pid) => pid > 0);
  for (const pid of pids) {
    try {
      Deno.kill(pid, "SIGKILL");
    } catch {
      // The process has already exited.
    }
  }
  return pids.length;
}

async function remove(namespace: string): Promise<void> {
  await killIn(namespace);
  await capture("ip", ["netns", "delete", namespace]);
  await Deno.remove(furnitureOf(namespace), { recursive: true }).catch(() => {});
}

/** Removes the namespaces of runs that were killed, and the processes in them. */
export async function removeLeftovers(): Promise<void> {
  const { stdout } = await capture("ip", ["netns", "list"]);
  const names = stdout.split("\n").map((line) => line.split(" ")[0] ?? "");
  for (const name of names.filter(isLeftover)) await remove(name);
}
