/**
 * CPU quotas through Linux control groups, version 1 or 2.
 *
 * @module
 */

import { dirname, join, relative } from "node:path/posix";
import { isLeftover, ownName } from "../../harness/leftovers.ts";
import { UnavailableError } from "../unavailable.ts";

/** The period of a quota in µs. It is the default of the kernel, Docker and Kubernetes. */
const PERIOD = 100_000;

/** A control group whose children can have CPU quotas. */
export interface Parent {
  readonly version: 1 | 2;
  readonly folder: string;
}

/** Finds the nearest such group at or above this process. `read` returns a file's text. */
export function findParent(read: (path: string) => string): Parent | undefined {
  const [mounts, groups] = [read("/proc/self/mountinfo"), read("/proc/self/cgroup")];
  const locate = (type: string, controllers: string) => {
    const [, root, top] = new RegExp(`^(?:\\S+ ){3}(\\S+) (\\S+) .* - ${type}$`, "m").exec(mounts) ?? [];
    const [, own] = new RegExp(`^\\d+:${controllers}:(.*)$`, "m").exec(groups) ?? [];
    return root && top && own ? { top, own: join(top, relative(root, own)) } : undefined;
  };
  const cpu = "(?:\\S+,)?cpu(?:,[^:\\s]+)?";
  const legacy = locate(`cgroup \\S+ ${cpu}`, cpu);
  if (legacy !== undefined) return { version: 1, folder: legacy.own };
  const unified = locate("cgroup2 .*", "");
  if (unified === undefined) return undefined;
  // In version 2, a group that has processes cannot pass a controller on to its children.
  for (let folder = unified.own; folder.startsWith(unified.top); folder = dirname(folder)) {
    if (/\bcpu\b/.test(read(`${folder}/cgroup.subtree_control`))) return { version: 2, folder };
  }
  return undefined;
}

/** Returns the file and the text that set a quota. Infinity lifts it. */
export function quotaSetting(version: 1 | 2, millicores: number): [file: string, text: string] {
  const quota = Number.isFinite(millicores) ? millicores * PERIOD / 1000 : undefined;
  return version === 1 ? ["cpu.cfs_quota_us", `${quota ?? -1}`] : ["cpu.max", `${quota ?? "max"} ${PERIOD}`];
}

/** A temporary control group. Dispose of it after its processes have ended. */
export class CpuGroup {
  readonly #version: 1 | 2;
  readonly #folder: string;

  /** @throws {UnavailableError} If this machine or user cannot create one. */
  constructor() {
    const parent = Deno.build.os === "linux" ? findParent(Deno.readTextFileSync) : undefined;
    if (parent === undefined) throw new UnavailableError("no control group offers the cpu controller");
    this.#version = parent.version;
    this.#folder = `${parent.folder}/${ownName()}_quota`;
    try {
      Deno.mkdirSync(this.#folder);
    } catch (error) {
      throw new UnavailableError(`cannot create a control group, which usually needs root: ${error}`);
    }
    for (const { name } of Deno.readDirSync(parent.folder)) {
      if (isLeftover(name)) Deno.removeSync(`${parent.folder}/${name}`);
    }
  }

  /** Moves a process with all its threads into the group. */
  add(pid: number): void {
    Deno.writeTextFileSync(`${this.#folder}/cgroup.procs`, String(pid));
  }

  /** Sets the quota. Infinity lifts it. */
  limit(millicores: number): void {
    const [file, text] = quotaSetting(this.#version, millicores);
    Deno.writeTextFileSync(`${this.#folder}/${file}`, text);
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.#folder);
  }
}
