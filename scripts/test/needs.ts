/**
 * Checks machine-specific test prerequisites up front.
 *
 * @module
 */

import { capture } from "../../tests/support/harness/process.ts";
import { whatIsMissing } from "../../tests/support/kubernetes/binaries.ts";
import { refuseCluster, waysToPrograms } from "../../tests/support/kubernetes/cluster_programs.ts";
import { UnavailableError } from "../../tests/support/kubernetes/unavailable_error.ts";

/** A prerequisite of some tests. */
export interface Need {
  readonly tests: string;
  readonly what: string;
  /** Reports whether the tests are skipped here, with the reason or the required setup. */
  find(): Promise<{ readonly skipped: boolean; readonly told: string }>;
}

/** Network namespaces. The tests perform more detailed checks. */
export const NAMESPACES: Need = {
  tests: "real faults in network namespaces",
  what: "Linux, root, ip (iproute2) and nft (nftables)",
  async find() {
    if (Deno.build.os !== "linux") return skip(`this is ${Deno.build.os}`);
    if (Deno.uid() !== 0) return skip("the user is not root");
    const missing: string[] = [];
    for (const [program, flag] of [["ip", "-V"], ["nft", "-v"]] as const) {
      if (!(await capture(program, [flag])).ok) missing.push(program);
    }
    return missing.length > 0 ? skip(`there is no ${missing.join(" and no ")}`) : here("unless the kernel refuses");
  },
};

/** A real API server. */
export const CONTROL_PLANE: Need = {
  tests: "Kubernetes' API server",
  what: "etcd (or its Debian package) and kube-apiserver (or micromamba to install it, or Go to build it)",
  find: () => prepared(whatIsMissing),
};

/** Real kubelets. The tests perform more detailed checks. */
export const CLUSTER: Need = {
  tests: "a cluster of kubelets",
  what: "the same, and Linux, root, cgroup v1, Go, containerd, runc, containernetworking-plugins and buildah",
  find: () =>
    prepared(async () => {
      await refuseCluster();
      return await waysToPrograms();
    }),
};

/** Reports the setup steps that `findMissing` returns, or the reason why it throws. */
async function prepared(findMissing: () => Promise<string[]>): ReturnType<Need["find"]> {
  try {
    const missing = await findMissing();
    return here(missing.length === 0 ? "nothing has to be built" : `first ${missing.join(", and ")}`);
  } catch (error) {
    if (error instanceof UnavailableError) return skip(error.message.split("\n")[0] ?? "");
    throw error;
  }
}

function skip(why: string): { readonly skipped: boolean; readonly told: string } {
  return { skipped: true, told: why };
}

function here(told: string): { readonly skipped: boolean; readonly told: string } {
  return { skipped: false, told };
}

/** Returns a status message for each prerequisite. */
export async function tellNeeds(needs: readonly Need[]): Promise<string[]> {
  return await Promise.all(needs.map(async ({ tests, what, find }) => {
    const { skipped, told } = await find();
    return `  ${tests}: ${skipped ? "SKIPPED" : "run"}, ${told}\n    needs ${what}`;
  }));
}
