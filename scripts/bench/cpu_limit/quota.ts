/**
 * A CPU limit as a container has it, with cgroup v1 or v2.
 *
 * @module
 */

import { existsSync, rmdirSync } from "node:fs";
import { UnavailableError } from "../unavailable.ts";

const CGROUPS = "/sys/fs/cgroup";
/** The kernel's default, which Kubernetes keeps, in microseconds. */
const QUOTA_PERIOD = 100_000;

/** A cgroup. Dispose of it after its processes have ended. */
export class Quota implements Disposable {
  readonly #path: string;

  /** Throws an UnavailableError if this machine or user cannot limit the CPU. */
  constructor(millicores: number) {
    const isV2 = existsSync(`${CGROUPS}/cgroup.controllers`);
    const quota = QUOTA_PERIOD * millicores / 1000;
    this.#path = `${CGROUPS}${isV2 ? "" : "/cpu"}/democracy-bench-${crypto.randomUUID()}`;
    try {
      Deno.mkdirSync(this.#path);
      this.#write(isV2 ? "cpu.max" : "cpu.cfs_quota_us", quota);
    } catch (error) {
      this[Symbol.dispose]();
      throw new UnavailableError(`it needs Linux, root, and the controller "cpu" enabled in ${CGROUPS}: ${error}`);
    }
  }

  /** Limits all threads of a process. */
  confine(pid: number): void {
    this.#write("cgroup.procs", pid);
  }

  #write(file: string, value: number): void {
    Deno.writeTextFileSync(`${this.#path}/${file}`, String(value), { create: false });
  }

  [Symbol.dispose](): void {
    if (existsSync(this.#path)) rmdirSync(this.#path);
  }
}
