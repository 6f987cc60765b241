/**
 * Tells this running kernel from every other. A socket shows whether its process is alive only under the kernel that
 * made it.
 *
 * A kernel is known by an identity, such as Linux's boot id, together with the second of its boot. The identity alone
 * is not enough, because machines restored from one snapshot share it, and even the ids of their members. Their boot
 * times come to differ when they correct their clocks.
 *
 * @module
 */

import { readFileSync } from "node:fs";
import { uptime } from "node:os";
import process from "node:process";
import { linuxBootId } from "../../base/boot_id.ts";
import { builtin, IS_WINDOWS } from "../../base/builtin.ts";
import { isGranted, optional, ownHostName } from "../../base/permission.ts";
import { digestOf } from "./machine.ts";

const STATISTICS = "/proc/stat";
/** In ms. */
const SYSCTL_TIMEOUT = 1000;
/**
 * The permissions of Deno that proving a member's end needs on macOS and Windows. Linux needs no such check, because
 * Deno lets a process read the boot id only with every permission.
 */
const PROOF_PERMISSIONS = ["env", "net", "read", "run", "sys", "write"] as const;

let bootSession: string | undefined;

/**
 * Returns a digest that stands for this kernel, or "" if it is unknown. In Deno the kernel is known only if all of
 * `PROOF_PERMISSIONS` are granted, so a caller that gets a digest can go on without causing a permission prompt.
 */
export function thisKernel(): string {
  return kernelDigests()[0] ?? "";
}

/**
 * Whether `digest` stands for this kernel. Nothing is cached, because this process may have been restored from a
 * snapshot.
 */
export function isThisKernel(digest: string): boolean {
  return kernelDigests().includes(digest);
}

function kernelDigests(): string[] {
  const identity = kernelIdentity();
  return identity === "" ? [] : bootSeconds().map((second) => digestOf(`${identity} ${second}`));
}

function kernelIdentity(): string {
  if (!IS_WINDOWS && process.platform !== "darwin") return linuxBootId();
  if (!PROOF_PERMISSIONS.every((name) => isGranted({ name }))) return "";
  // Node cannot read a boot id on Windows, so the host name stands in. A machine cloned from this disk may have the
  // same name, but its boot time differs.
  if (IS_WINDOWS) return ownHostName();
  return bootSession ??= readBootSession();
}

function readBootSession(): string {
  const read = (): string =>
    builtin("node:child_process").execFileSync("/usr/sbin/sysctl", ["-n", "kern.bootsessionuuid"], {
      encoding: "utf8",
      env: {},
      stdio: ["ignore", "pipe", "ignore"],
      timeout: SYSCTL_TIMEOUT,
    });
  return optional({ name: "run" }, read)?.match(/^[\dA-F-]{36}$/imu)?.[0] ?? "";
}

/**
 * Returns the candidates for the boot time in Unix seconds, the likeliest first. Outside Linux, the boot time is the
 * wall clock minus the uptime, which can be off by a second either way.
 */
function bootSeconds(): number[] {
  if (process.platform !== "linux") {
    const second = optional({ name: "sys" }, () => Math.floor(Date.now() / 1000 - uptime()));
    return second === undefined ? [] : [second, second - 1, second + 1];
  }
  const statistics = optional({ name: "read", path: STATISTICS }, () => readFileSync(STATISTICS, "utf8"));
  return statistics?.match(/(?<=^btime )\d+$/mu)?.map(Number) ?? [];
}
