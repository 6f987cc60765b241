/**
 * Optional facts that Deno may withhold. Asking for them never makes it prompt the user.
 *
 * @module
 */

import { builtin } from "./builtin.ts";

/** One of Deno's permission descriptors. */
export interface Permission {
  readonly name: "env" | "net" | "read" | "run" | "sys" | "write";
  readonly kind?: string;
  readonly path?: string;
  readonly variable?: string;
}

/** Whether the runtime grants a permission without asking. Only Deno withholds any. */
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

/** Returns this machine's host name, or "" if it is withheld. */
export function ownHostName(): string {
  // Loading node:os takes up to 20 ms and 1 MB, and Deno and Linux tell without it.
  const find = (): string => {
    const deno = Reflect.get(globalThis, "Deno");
    if (deno !== undefined) return deno.hostname();
    try {
      return builtin("node:fs").readFileSync("/proc/sys/kernel/hostname", "utf8").trim();
    } catch {
      return builtin("node:os").hostname();
    }
  };
  return optional({ name: "sys", kind: "hostname" }, find) ?? "";
}
