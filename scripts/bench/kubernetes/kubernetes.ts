/**
 * `deno task bench --kubernetes`: this library beside client-go, on a real API server.
 *
 * @module
 */

import { readWanted } from "../../../support/base/wanted.ts";
import { obtainPrograms } from "../../../support/kubernetes/pods/programs.ts";
import { runInSandbox } from "../../../support/kubernetes/pods/sandbox.ts";
import { UnavailableError } from "../../../support/kubernetes/unavailable_error.ts";
import { currentNpm } from "../../build_npm.ts";
import { KUBERNETES_USAGE, parseKubernetesArguments } from "./arguments.ts";

/** Runs the comparison and resolves with the exit code. */
export async function benchKubernetes(args: readonly string[]): Promise<number> {
  const wanted = readWanted(parseKubernetesArguments, args, KUBERNETES_USAGE);
  if (typeof wanted === "number") return wanted;
  try {
    const programs = await obtainPrograms(["leases"], currentNpm);
    return await runInSandbox(import.meta.resolve("./play.ts"), [JSON.stringify(programs), ...args]);
  } catch (error) {
    if (!(error instanceof UnavailableError)) throw error;
    console.log(`kubernetes: skipped: ${error.message}`);
    return 0;
  }
}
