/**
 * Checks whether network namespaces can be created on this machine.
 *
 * @module
 */

import { capture } from "../../base/process.ts";
import { isolated, lossy, parted } from "./faults.ts";
import { withoutOwnNames } from "../leftovers.ts";
import { Network } from "./network.ts";

async function tryOut(): Promise<void> {
  const network = await Network.make({ one: [1], other: [2] });
  try {
    await network.impose(...parted(["one"], ["other"]), ...isolated("one"), ...lossy(1));
    await network.counted();
    const [program = "", ...args] = [...network.enter("one"), "true"];
    const { ok, stderr } = await capture(program, args);
    if (!ok) throw new Error(`A program cannot be started in a namespace: ${stderr.trim()}`);
  } finally {
    await network.remove();
  }
}

/** Returns the reason why a network cannot be created, or undefined if it can. */
export async function reasonAgainst(): Promise<string | undefined> {
  if (Deno.build.os !== "linux") return "network namespaces need Linux";
  if (Deno.uid() !== 0) return "only root may make network namespaces";
  for (const [program, flag, name] of [["ip", "-V", "iproute2"], ["nft", "-v", "nftables"]] as const) {
    if (!(await capture(program, [flag])).ok) return `there is no "${program}"; the package ${name} has it`;
  }
  try {
    await tryOut();
    return undefined;
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    // The reason appears in test names, so it must be the same on every run.
    return `this machine cannot create namespaces: ${withoutOwnNames(message).split("\n")[0]}`;
  }
}
