/**
 * The host resources that a cluster uses: namespaces, cgroups, a directory and sysctls. They are released even if the
 * cluster fails.
 *
 * @module
 */

import { capture, mustRun } from "../../../support/base/process.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import { isLeftover, killIn, ownName, removeLeftovers } from "../../../support/harness/leftovers.ts";
import { removeCgroups } from "../../../support/kubernetes/cgroups.ts";
import { eventually } from "./eventually.ts";
import { ClusterNetwork } from "./network.ts";
import { restoreSysctls, saveSysctls } from "./sysctls.ts";

const FOLDERS = "/tmp";
const END = "_cluster";
/** Time allowed for killed processes to exit, in ms. */
const PATIENCE = 30_000;

/** The host resources of one cluster. */
export class Ground {
  /** The prefix of all resource names. */
  readonly name: string = ownName();
  readonly network: ClusterNetwork;

  private constructor(nodes: readonly number[]) {
    this.network = new ClusterNetwork(this.name, nodes);
  }

  /** Cleans up after any killed earlier run, then acquires the resources. */
  static async take(nodes: readonly number[]): Promise<Ground> {
    await removeAbandoned();
    const ground = new Ground(nodes);
    await Deno.mkdir(ground.folder);
    await saveSysctls(savedIn(ground.folder));
    try {
      await Deno.mkdir(ground.memory);
      await mustRun("mount", ["-t", "tmpfs", "tmpfs", ground.memory]);
      await ground.network.make();
    } catch (error) {
      await ground.giveBack();
      throw error;
    }
    return ground;
  }

  /** The directory for all files. */
  get folder(): string {
    return `${FOLDERS}/${this.name}${END}`;
  }

  /** A directory in memory. A disk is slow to write, sync and delete the images and the nodes' files. */
  get memory(): string {
    return memoryIn(this.folder);
  }

  /** Kills all processes and removes all resources. Ignores those that are already gone. */
  async giveBack(): Promise<void> {
    for (const namespace of this.network.all) await endAllIn(namespace);
    for (const namespace of this.network.all) await capture("ip", ["netns", "delete", namespace]);
    await removeOnceEmpty((name) => name.startsWith(`${this.name}_`));
    await removeFolder(this.folder);
  }
}

function memoryIn(folder: string): string {
  return `${folder}/memory`;
}

function savedIn(folder: string): string {
  return `${folder}/sysctls.json`;
}

/**
 * Kills all processes in the namespace. Pods have their own network namespaces and exit with their node's init process.
 */
async function endAllIn(namespace: string): Promise<void> {
  const end = performance.now() + PATIENCE;
  while (await killIn(namespace) > 0) {
    if (performance.now() > end) {
      throw new Error(`After ${PATIENCE} ms killed processes remain in ${namespace}`);
    }
    await sleep(50);
  }
}

async function removeOnceEmpty(matches: (cgroup: string) => boolean): Promise<void> {
  await eventually("the cgroups can be removed", () => removeCgroups(matches).then(() => true));
}

async function removeFolder(folder: string): Promise<void> {
  await restoreSysctls(savedIn(folder));
  await capture("umount", ["--lazy", memoryIn(folder)]);
  await Deno.remove(folder, { recursive: true });
}

/** Releases resources whose owning process has exited. */
async function removeAbandoned(): Promise<void> {
  await removeLeftovers();
  await removeOnceEmpty(isLeftover);
  for await (const { name } of Deno.readDir(FOLDERS)) {
    if (isLeftover(name) && name.endsWith(END)) await removeFolder(`${FOLDERS}/${name}`);
  }
}
