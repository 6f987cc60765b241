/**
 * The runtimes' permissions, and optional facts that they may withhold. Asking for those never makes Deno prompt.
 *
 * @module
 */

import process from "node:process";
import { builtin, IS_WINDOWS } from "./builtin.ts";
import { codeOf } from "./error_code.ts";

/** One of Deno's permission descriptors. */
export interface Permission {
  readonly name: "env" | "net" | "read" | "run" | "sys" | "write";
  readonly kind?: string;
  readonly path?: string;
  readonly variable?: string;
}

/** Whether the runtime grants a permission without asking. Only Deno asks: Node throws at the use. */
export function isGranted(permission: Permission): boolean {
  const { permissions } = Object(Reflect.get(globalThis, "Deno"));
  return permissions === undefined || permissions.querySync(permission).state === "granted";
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

/** Whether Node's permission model has refused a call. For some calls, such as fsync, it has no flag. */
export function isDeniedByNode(error: unknown): boolean {
  return codeOf(error) === "ERR_ACCESS_DENIED";
}

/** Returns the flag for lack of which Node has refused a call. */
export function missingNodeFlag(error: unknown): string | undefined {
  // A socket's error has the refusal as its `errno`.
  const { errno, permission = errno?.permission } = Object(error);
  return isDeniedByNode(error) ? NODE_FLAGS[permission] : undefined;
}

/** Returns the bytes between this process's size and its memory limit, or Infinity if there is none or it is withheld. */
export function memoryBelowLimit(): number {
  const find = (): number => (process.constrainedMemory() || Infinity) - process.memoryUsage().rss;
  return optional({ name: "sys", kind: "systemMemoryInfo" }, find) ?? Infinity;
}

/** Returns this machine's host name, or "" if it is withheld. */
export function ownHostName(): string {
  // Loading node:os takes up to 20 ms and 1 MB, and Deno and Linux tell without it.
  const find = (): string => {
    const deno = Reflect.get(globalThis, "Deno");
    if (deno !== undefined) return deno.hostname();
    if (IS_WINDOWS) return builtin("node:os").hostname();
    try {
      return builtin("node:fs").readFileSync("/proc/sys/kernel/hostname", "utf8").trim();
    } catch {
      return builtin("node:os").hostname();
    }
  };
  return optional({ name: "sys", kind: "hostname" }, find) ?? "";
}
