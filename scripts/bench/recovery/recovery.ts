/**
 * `deno task bench --recovery`: the time without a leader after ordinary faults, beside two locks.
 *
 * @module
 */

import { setTimeout as sleep } from "node:timers/promises";
import { reasonAgainst } from "../../../support/harness/netns/ability.ts";
import { capture } from "../../../support/base/process.ts";
import { missingServer } from "../../../support/harness/servers.ts";
import { readWanted } from "../../../support/base/wanted.ts";
import { entriesFor, peerPackages } from "../peers/installs.ts";
import { parseRecoveryArguments, RECOVERY_USAGE, type RecoveryArguments, turnsOf } from "./arguments.ts";
import { reasonAgainstContainers } from "./container.ts";
import { Interruption } from "../../../support/harness/interruption.ts";
import { play, type Turn } from "./play.ts";
import { cellOf, failureOf, nameOf, type Result, tableOf } from "./report.ts";

/** The time between the first turns, in ms. Setting up all stores at once would starve the first members. */
const STAGGER = 2000;

async function playAll(
  turns: readonly Turn[],
  { effort, jobs }: RecoveryArguments,
  signal: AbortSignal,
): Promise<Result[]> {
  const results: Result[] = [];
  const waiting = turns.values();
  await Promise.all(Array.from({ length: Math.min(jobs, turns.length) }, async (_, lane) => {
    await sleep(lane * effort.ms(STAGGER), undefined, { signal }).catch(() => {});
    for (const turn of waiting) {
      if (signal.aborted) return;
      try {
        const result = { ...turn, recovery: await play(turn, effort, signal) };
        results.push(result);
        console.log(`${nameOf(turn)}: ${cellOf(result)}`);
      } catch (error) {
        results.push(turn);
        if (!signal.aborted) console.log(`${nameOf(turn)}: FAILED: ${error instanceof Error ? error.message : error}`);
      }
    }
  }));
  return results;
}

async function compare(turns: readonly Turn[], wanted: RecoveryArguments, signal: AbortSignal): Promise<number> {
  const stores = new Set(turns.map(({ system }) => system.store));
  const missing = await reasonAgainst() ?? await reasonAgainstContainers() ?? await missingServer(...stores);
  if (missing !== undefined) {
    console.log(`recovery: skipped: ${missing}`);
    return 0;
  }
  // A build in the middle of a scene would distort it.
  await peerPackages();
  await entriesFor("Node");
  const results = await playAll(turns, wanted, signal);
  if (signal.aborted) return 1;
  console.log(`\n${tableOf(wanted.scenes, wanted.systems, results).join("\n")}\n`);
  const node = (await capture("node", ["--version"])).stdout.trim();
  console.log(`${navigator.hardwareConcurrency} cores, Node ${node}, load average ${Deno.loadavg()[1]?.toFixed(1)}`);
  const failures = results.flatMap((result) => {
    const failure = failureOf(result, wanted.effort.judged);
    return failure === undefined ? [] : [`failed: ${nameOf(result)}: ${failure}`];
  });
  for (const failure of failures) console.log(failure);
  return failures.length === 0 ? 0 : 1;
}

/** Runs the comparison and resolves with the exit code. */
export async function benchRecovery(args: readonly string[]): Promise<number> {
  const wanted = readWanted(parseRecoveryArguments, args, RECOVERY_USAGE);
  if (typeof wanted === "number") return wanted;
  const turns = turnsOf(wanted);
  if (turns.length === 0) {
    console.log("Nothing was measured: these scenes need a system with another store.");
    return 1;
  }
  using interruption = new Interruption();
  const code = await compare(turns, wanted, interruption.signal);
  return interruption.exitCode ?? code;
}
