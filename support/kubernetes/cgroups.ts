/**
 * The cgroups under which a kubelet puts its pods. Version 1 has a hierarchy for each controller, and version 2 has one
 * for all.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { mustRun } from "../base/process.ts";

const ROOT = "/sys/fs/cgroup";
const IS_V2 = existsSync(`${ROOT}/cgroup.controllers`);
const NEEDED = ["cpu", "cpuset", "memory", "pids"];

/** Creates a cgroup that kubelet accepts as its `cgroupRoot`. */
export async function makeCgroup(name: string): Promise<void> {
  await (IS_V2 ? makeV2 : makeV1)(name);
}

async function makeV1(name: string): Promise<void> {
  for (const controller of [...NEEDED, "cpuacct", "devices", "freezer", "blkio", "systemd"]) {
    await Deno.mkdir(`${await Deno.realPath(`${ROOT}/${controller}`)}/${name}`, { recursive: true });
  }
  for (const file of ["cpuset.cpus", "cpuset.mems"]) {
    await Deno.writeTextFile(`${ROOT}/cpuset/${name}/${file}`, await Deno.readTextFile(`${ROOT}/cpuset/${file}`));
  }
}

async function makeV2(name: string): Promise<void> {
  // kubelet demands hugetlb only if the root has it.
  const hasHugetlb = (await Deno.readTextFile(`${ROOT}/cgroup.controllers`)).includes("hugetlb");
  const enable = [...NEEDED, ...hasHugetlb ? ["hugetlb"] : []].map((controller) => `+${controller}`).join(" ");
  await Deno.mkdir(`${ROOT}/${name}`);
  // While a child has a controller enabled, systemd cannot disable it in the root.
  for (const folder of [ROOT, `${ROOT}/${name}`]) await Deno.writeTextFile(`${folder}/cgroup.subtree_control`, enable);
}

/** Removes the top-level cgroups with a matching name, and those below them. Throws while one has a process. */
export async function removeCgroups(matches: (name: string) => boolean): Promise<void> {
  // The container runtime uses more hierarchies than kubelet needs.
  for (const hierarchy of IS_V2 ? [ROOT] : foldersIn(ROOT).map((name) => `${ROOT}/${name}`)) {
    for (const name of foldersIn(hierarchy).filter(matches)) {
      await mustRun("find", [`${hierarchy}/${name}`, "-depth", "-type", "d", "-exec", "rmdir", "{}", "+"]);
    }
  }
}

function foldersIn(folder: string): string[] {
  return [...Deno.readDirSync(folder)].filter(({ isDirectory }) => isDirectory).map(({ name }) => name);
}
