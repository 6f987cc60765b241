/**
 * Handles the permissions of Deno and Node, and reads facts about the machine that the library can do without. If the
 * permission for such a fact is missing, the fact counts as unknown, and Deno never prompts the user for it.
 *
 * @module
 */

import process from "node:process";
import { builtin, IS_WINDOWS } from "./builtin.ts";
import { codeOf } from "./error_code.ts";
import { IS_DENO } from "./runtime.ts";

/** One of Deno's permission descriptors. */
export interface Permission {
  readonly name: "env" | "net" | "read" | "run" | "sys" | "write";
  readonly kind?: string;
  readonly path?: string;
  readonly variable?: string;
}

/**
 * Whether an operation can be tried without a permission prompt. Always true in Node, which never prompts and throws
 * when the operation is tried.
 */
export function isGranted(permission: Permission): boolean {
  return !IS_DENO || Object(globalThis).Deno.permissions.querySync(permission).state === "granted";
}

/** Returns what `find` returns, or undefined if it throws or the permission is not granted. */
export function optional<Fact>(permission: Permission, find: () => Fact): Fact | undefined {
  try {
    return isGranted(permission) ? find() : undefined;
  } catch {
    return undefined;
  }
}

/** Returns an environment variable, or undefined if it is unset or withheld. */
export function optionalVariable(variable: string): string | undefined {
  return optional({ name: "env", variable }, () => process.env[variable]);
}

/** Whether the runtime itself evaluates edited modules again, as `bun --hot` does. */
export function isHotReloaded(): boolean {
  return process.execArgv.includes("--hot");
}

const NODE_FLAGS: Readonly<Record<string, string>> = {
  FileSystemRead: "--allow-fs-read",
  FileSystemWrite: "--allow-fs-write",
  Net: "--allow-net",
  WorkerThreads: "--allow-worker",
};

/** Whether Node's permission model has refused a call. Some calls, such as fsync, cannot be allowed by any flag. */
export function isDeniedByNode(error: unknown): boolean {
  return codeOf(error) === "ERR_ACCESS_DENIED";
}

/** If Node's permission model has refused a call, returns the command-line flag that would allow the call. */
export function missingNodeFlag(error: unknown): string | undefined {
  // For sockets, Node puts the permission error into the `errno` property of another error.
  const { errno, permission = errno?.permission } = Object(error);
  return isDeniedByNode(error) ? NODE_FLAGS[permission] : undefined;
}

/**
 * Returns how many more bytes this process may use before it reaches its memory limit. Returns Infinity if there is no
 * limit, or no permission to read it.
 */
export function memoryBelowLimit(): number {
  const find = (): number => (process.constrainedMemory() || Infinity) - process.memoryUsage().rss;
  return optional({ name: "sys", kind: "systemMemoryInfo" }, find) ?? Infinity;
}

/** Returns this machine's host name, or "" if it is withheld. */
export function ownHostName(): string {
  // Loading node:os takes up to 20 ms and 1 MB, so prefer Deno's own API or Linux's /proc.
  const find = (): string => {
    if (IS_DENO) return Reflect.get(globalThis, "Deno").hostname();
    if (IS_WINDOWS) return builtin("node:os").hostname();
    try {
      return builtin("node:fs").readFileSync("/proc/sys/kernel/hostname", "utf8").trim();
    } catch {
      return builtin("node:os").hostname();
    }
  };
  return optional({ name: "sys", kind: "hostname" }, find) ?? "";
}
