/**
 * Measures a member's state size in a cluster of N: `memory_probe.ts N`, with `--expose-gc`. Members are simulated, so
 * the result covers only their state and is machine independent.
 *
 * @module
 */

import * as core from "../../../src/core/step.ts";
import { heapUsed } from "../../harness/heap.ts";
import { FormedCluster } from "./formed_cluster.ts";

/** Total members to simulate, across several clusters if needed, so that unrelated garbage averages out. */
const ENOUGH = 200;

function probe(members: number): number {
  const clusters = Math.ceil(ENOUGH / members);
  const stages = Array.from({ length: clusters }, (_, index) => {
    return new FormedCluster(core, { members, loss: 0, seed: index + 1 });
  });
  const full = heapUsed();
  // Free only the members' state.
  for (const { machines } of stages) for (const machine of machines) machine.stop();
  const bytes = (full - heapUsed()) / (clusters * members);
  if (stages.some(({ running }) => running.length > 0)) throw new Error("Cannot measure: a member still runs");
  return bytes;
}

if (import.meta.main) console.log(JSON.stringify({ bytes: probe(Number(Deno.args[0])) }));
