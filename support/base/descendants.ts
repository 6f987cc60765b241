/**
 * Ends what a process has started, however that process ends.
 *
 * A signal to its process group misses a child that has a group of its own, and a daemon such as PM2's. And after SIGKILL,
 * no handler runs. So each descendant inherits a variable that names its owner, and a watchdog outside the group kills
 * the processes with that variable once its input closes. That needs Linux.
 *
 * @module
 */

import { spawn } from "node:child_process";
import type { Socket } from "node:net";

/** It repeats the search, because a process may have forked meanwhile. */
const WATCHDOG = `read _
  for pass in 1 2 3; do
    pids=$(command -p grep -lsxz "$0=1" /proc/[0-9]*/environ | command -p cut -d/ -f3)
    [ -n "$pids" ] || break
    kill -9 $pids
  done`;

let mark: Readonly<Record<string, string>> | undefined;

/**
 * Has all processes that this one starts from now on killed when it ends. Call it before you detach a child.
 *
 * @returns The variable, for a child that does not inherit this process's environment.
 */
export function ownDescendants(): Readonly<Record<string, string>> {
  if (mark !== undefined || Deno.build.os !== "linux") return mark ?? {};
  const name = `POLIS_OWNER_${crypto.randomUUID().replaceAll("-", "")}`;
  const watchdog = spawn("/bin/sh", ["-c", WATCHDOG, name], { detached: true, stdio: ["pipe", "ignore", "ignore"] });
  watchdog.unref();
  (watchdog.stdin as Socket).unref();
  Deno.env.set(name, "1");
  return mark = { [name]: "1" };
}
