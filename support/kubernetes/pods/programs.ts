/**
 * Obtains the programs of a fleet. That may need the network, so it comes before the sandbox.
 *
 * @module
 */

import { pathToFileURL } from "node:url";
import { INSTALL, NPM } from "../../base/runtimes.ts";
import { mustRun, ROOT } from "../../base/process.ts";
import { type Binaries, ensureBinaries } from "../binaries.ts";
import { onPath } from "../program_cache.ts";
import { UnavailableError } from "../unavailable_error.ts";
import { reasonAgainstSandbox } from "./sandbox.ts";

/** The resource in which client-go keeps its lock. */
export type LockResource = "leases" | "endpoints";

/** What a control plane and its pods run. */
export interface Programs extends Binaries {
  /** The URL of the npm package's main module. */
  readonly library: string;
}

const BUILT = `${ROOT}/tmp/pods`;
/** client-go 0.24 has dropped the lock in Endpoints. */
const MODULE_FILES = { leases: "go.mod", endpoints: "endpoints.mod" };

/** Returns the path of the program that elects with this kind of lock. */
export function electorOf(resource: LockResource): string {
  return `${BUILT}/${resource}`;
}

/**
 * Installs the npm package, and builds an elector for each resource.
 *
 * @param pack Resolves with the path of the package's tarball.
 * @throws {UnavailableError} If this machine cannot run a fleet.
 */
export async function obtainPrograms(
  resources: readonly LockResource[],
  pack: () => Promise<string>,
): Promise<Programs> {
  const reason = await reasonAgainstSandbox();
  if (reason !== undefined) throw new UnavailableError(reason);
  if (await onPath("go") === undefined) throw new UnavailableError("go is not installed");
  const binaries = await ensureBinaries(console.log);
  for (const resource of resources) {
    await mustRun("go", ["build", "-buildvcs=false", "-modfile", MODULE_FILES[resource], "-o", electorOf(resource)], {
      cwd: `${import.meta.dirname}/client_go`,
      env: { CGO_ENABLED: "0" },
    });
  }
  await mustRun(NPM, [...INSTALL, "--prefix", BUILT, await pack()]);
  return { ...binaries, library: pathToFileURL(`${BUILT}/node_modules/@polis/democracy/dist/mod.js`).href };
}
