/**
 * Finds the programs that the cluster needs, or reports why this machine cannot run it.
 *
 * @module
 */

import { ownName } from "../harness/leftovers.ts";
import { capture } from "../base/process.ts";
import { ensureBinaries } from "./binaries.ts";
import { obtain } from "./build.ts";
import { makeCgroup, removeCgroups } from "./cgroups.ts";
import { isFile, onPath } from "./program_cache.ts";
import { UnavailableError } from "./unavailable_error.ts";

/** The directory of the CNI plugins in Debian's containernetworking-plugins package. */
export const CNI_FOLDER = "/usr/lib/cni";

const BUILT = [
  "kube-controller-manager",
  "kube-scheduler",
  "kubelet",
  "kube-proxy",
  "kubectl",
  "coredns",
  "pause",
] as const;
const INSTALLED = {
  buildah: "buildah",
  sysctl: "procps",
  containerd: "containerd",
  runc: "runc",
  ip: "iproute2",
  nft: "nftables",
  nsenter: "util-linux",
};

/** Paths of programs. */
export type Programs = Readonly<Record<"etcd" | "kube-apiserver" | (typeof BUILT)[number], string>>;

/** Throws an `UnavailableError` if this machine cannot run a cluster even with all programs built. */
async function refuseCluster(): Promise<void> {
  if (Deno.build.os !== "linux") throw new UnavailableError(`kubelet runs on Linux, this is ${Deno.build.os}`);
  if (Deno.uid() !== 0) throw new UnavailableError("the user is not root");
  for (const [program, name] of Object.entries(INSTALLED)) {
    if (await onPath(program) === undefined) throw new UnavailableError(`${program} is missing: install ${name}`);
  }
  for (const plugin of ["bridge", "host-local", "loopback"]) {
    if (!await isFile(`${CNI_FOLDER}/${plugin}`)) {
      throw new UnavailableError(`there is no ${CNI_FOLDER}/${plugin}; containernetworking-plugins has it`);
    }
  }
  await tryCgroup().catch((cause) => {
    throw new UnavailableError(`cgroups cannot be created: ${cause}`, { cause });
  });
  if (!(await Deno.readTextFile("/proc/filesystems")).includes("overlay")) {
    throw new UnavailableError("the kernel has no overlayfs");
  }
  const apart = await capture("unshare", ["--net", "--mount", "--pid", "--fork", "--mount-proc", "true"]);
  if (!apart.ok) throw new UnavailableError(`namespaces cannot be created: ${apart.stderr.trim()}`);
}

async function tryCgroup(): Promise<void> {
  const probe = `${ownName()}_probe`;
  await makeCgroup(probe).finally(() => removeCgroups((name) => name === probe));
}

/**
 * Finds the programs and obtains the missing ones. Throws an `UnavailableError` if this machine cannot run a cluster.
 */
export async function ensurePrograms(say: (line: string) => void): Promise<Programs> {
  await refuseCluster();
  // The download leaves a core free for the one program that is always built.
  const [{ etcd, apiserver }] = await Promise.all([ensureBinaries(say), obtain("pause", say)]);
  const built = [];
  for (const program of BUILT) built.push([program, await obtain(program, say)]);
  return { ...Object.fromEntries(built), etcd, "kube-apiserver": apiserver };
}
