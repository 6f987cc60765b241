/**
 * Measures the cost of a cluster in which nothing happens.
 *
 * @module
 */

import { mean } from "../../../support/harness/statistics.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import type { Election } from "./election.ts";
import type { Outcome } from "./outcome.ts";
import type { Rival } from "./rival.ts";
import { memoryOf, meter } from "./usage.ts";

/** Starts the members, waits for a leader, and stops their polling. */
export async function settle(election: Election): Promise<void> {
  await election.startAll();
  await election.whole();
  await election.agreed();
  await Promise.all(election.rivals.map((rival) => rival.rest()));
}

/** Starts counting a member's packets. The returned function gives the number sent per second since this call. */
async function countSent(rival: Rival): Promise<() => Promise<number>> {
  const [before, begun] = [await rival.status(), performance.now()];
  return async () => ((await rival.status()).sent - before.sent) / (performance.now() - begun) * 1000;
}

/** Measures a settled cluster in consecutive windows of `ms` each, and adds the samples to `outcome`. */
export async function measureSteady(election: Election, windows: number, ms: number, outcome: Outcome): Promise<void> {
  const { rivals, namespace } = election;
  const packets = () => rivals[0] && namespace.packets(rivals[0].pid);
  const counting = rivals.filter((rival) => rival.offers("status"));
  const counts = await Promise.all(counting.map(async (rival) => ({ rival, read: await countSent(rival) })));
  const [before, begun] = [packets(), performance.now()];
  for (let window = 0; window < windows; window++) {
    const meters = rivals.map((rival) => ({ rival, read: meter(rival.pid) }));
    await sleep(ms);
    const followers: number[] = [];
    for (const { rival, read } of meters) {
      (rival.leads ? outcome.leaderCpu : followers).push(read());
    }
    outcome.cpu.push(mean(followers));
  }
  const [after, seconds] = [packets(), (performance.now() - begun) / 1000];
  if (before !== undefined && after !== undefined) outcome.packets.push((after - before) / seconds / rivals.length);
  for (const { rival, read } of counts) (rival.leads ? outcome.leaderSent : outcome.sent).push(await read());
  outcome.memory.push(...rivals.filter(({ leads }) => !leads).map(({ pid }) => memoryOf(pid)));
}
