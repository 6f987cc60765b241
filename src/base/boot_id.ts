/**
 * Identifies the running kernel. Linux draws a random boot id each time it starts.
 *
 * @module
 */

import { builtin, IS_WINDOWS } from "./builtin.ts";
import { optional } from "./permission.ts";

const BOOT_ID = "/proc/sys/kernel/random/boot_id";

/**
 * Returns Linux's boot id, or "" if it is unknown. All containers of a machine have the same id, and so do virtual
 * machines that were restored from one memory snapshot.
 */
export function linuxBootId(): string {
  // If the working directory is inside WSL, Windows resolves this path there and would return the id of WSL's kernel.
  if (IS_WINDOWS) return "";
  return optional({ name: "read", path: BOOT_ID }, () => builtin("node:fs").readFileSync(BOOT_ID, "utf8").trim()) ?? "";
}
