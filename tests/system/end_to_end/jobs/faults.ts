/**
 * What happens to the process that runs the job. Each fault ends with three settled processes. A replacement has the
 * other clock.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { parting } from "../../../../support/harness/relay.ts";
import { sleep } from "../../../../support/harness/waiting.ts";
import type { Entry } from "./log.ts";
import type { Held } from "./server.ts";
import { type Instance, type Service, VOTE_LENGTH } from "./service.ts";

/** Returns the starts of the schedule's runs. */
export function startsOf({ log }: Service): Entry[] {
  return log.all("start").filter(({ at }) => at !== null);
}

/** Waits until another run than `run` has started for the same firing. */
function rerunOf(service: Service, run: Held): Promise<Entry> {
  const isRerun = ({ at, attempt }: Entry): boolean => at === run.at && attempt > run.attempt;
  return service.log.until(`the firing at ${run.at} runs again`, () => startsOf(service).find(isRerun));
}

/** Waits until the success of a new firing is stored, and returns its runner. */
export async function nextSuccess(service: Service): Promise<Instance> {
  const { log, instances } = service;
  const latest = startsOf(service).at(-1)?.at ?? 0;
  await log.until("a new firing succeeds", () => log.all("recorded").some(({ at }) => (at ?? 0) > latest));
  return instances.get(startsOf(service).at(-1)!.name)!;
}

async function kill(service: Service, { name, child, ended }: Instance): Promise<void> {
  service.log.add({ type: "killed", name });
  child.kill("SIGKILL");
  await ended;
}

/** Kills the runner in the middle of a run. */
export async function killInRun(service: Service): Promise<void> {
  const run = await service.server.holdRun();
  const runner = service.instances.get(run.name)!;
  await kill(service, runner);
  service.start(-runner.offset);
  await rerunOf(service, run);
  await service.settled();
}

/** Kills the runner just after a run. */
export async function killAfterRun(service: Service): Promise<void> {
  const runner = await nextSuccess(service);
  await kill(service, runner);
  service.start(-runner.offset);
  await service.settled();
}

/** Replaces a process by one of a new release. `meanwhile` runs after the SIGTERM. */
async function deploy(service: Service, old: Instance, meanwhile?: () => Promise<void>): Promise<void> {
  service.release += 1;
  if (service.hasWitness) {
    service.start(-old.offset);
    await service.settled();
  }
  service.log.add({ type: "terminated", name: old.name });
  // In Deno, `child.kill()` would set `signalCode` before the process has ended.
  Deno.kill(old.child.pid!, "SIGTERM");
  await meanwhile?.();
  await service.log.until(`${old.name} has ended`, () => !service.living.includes(old));
  assertEquals(old.child.signalCode, "SIGTERM", service.log.output);
  if (!service.hasWitness) service.start(-old.offset);
  await service.settled();
}

/** Replaces the runner in the middle of a run, which goes on for longer than a lease and the member's `patience`. */
export async function deployInRun(service: Service): Promise<void> {
  const run = await service.server.holdRun();
  await deploy(service, service.instances.get(run.name)!, () => sleep(1.5 * VOTE_LENGTH).then(run.release));
  const ofRun = ({ at }: Entry): boolean => at === run.at;
  const ends = service.log.all("end").filter(ofRun).map(({ name, isAborted }) => ({ name, isAborted }));
  assertEquals(ends, [{ name: run.name, isAborted: false }], "the run should finish where it began, unaborted");
}

/** Replaces the runner whenever the new process is ready. The job moves at once, often to a clock that is behind. */
export async function deployAfterRun(service: Service): Promise<void> {
  await deploy(service, await nextSuccess(service));
}

/** Cuts the runner off from its peers in the middle of a run. Returns whether that run was aborted. */
async function partition(service: Service, meanwhile: (run: Held) => Promise<unknown>): Promise<boolean> {
  const { log, relay, server } = service;
  const run = await server.holdRun();
  const { name, slot } = service.instances.get(run.name)!;
  log.add({ type: "cut", name });
  relay.passes = parting(new Set([slot]));
  await meanwhile(run);
  run.release();
  const isItsEnd = (end: Entry): boolean => end.name === name && end.at === run.at;
  const { isAborted } = await log.until("the cut-off run ends", () => log.all("end").find(isItsEnd));
  await nextSuccess(service);
  relay.passes = () => true;
  server.refused.clear();
  await service.settled();
  log.add({ type: "healed", name });
  return isAborted;
}

/** The runner loses its peers for longer than their votes last. */
export async function cutFromPeers(service: Service): Promise<void> {
  const isAborted = await partition(service, () => sleep(3 * VOTE_LENGTH));
  assertEquals(isAborted, false, "the run should go on under a lease in the record");
}

/** The runner loses its peers and the store. It returns to write a stale outcome after its successor's firings. */
export async function cutFromAll(service: Service): Promise<void> {
  const isAborted = await partition(service, async (run) => {
    service.server.refused.add(run.name);
    await rerunOf(service, run);
    await nextSuccess(service);
    service.server.refused.clear();
  });
  assertEquals(isAborted, true, "the signal of a run without a lease should abort");
}
