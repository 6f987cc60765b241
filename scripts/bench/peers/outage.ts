/**
 * The scene in which a contender's store is away.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";
import type { Effort } from "../effort.ts";
import { Election } from "./election.ts";
import type { Row } from "./outcome.ts";
import type { Answer } from "./rival.ts";
import { calmLeader } from "./scenes.ts";

/** How long the store is away, in ms. */
const STORE_AWAY = 30_000;
/** How long to watch after its return, in ms. A client that reconnects late can still cause a gap or an overlap. */
const AFTERMATH = 10_000;

/** Returns for how many ms between `from` and `to` no member led, and for how many several did. */
export function coverage(
  members: readonly (readonly Pick<Answer, "at" | "leads">[])[],
  from: number,
  to: number,
): { leaderless: number; overlap: number } {
  const changes = members.flat().map(({ at }) => at).filter((at) => at > from && at < to);
  const times = [from, ...changes.sort((one, other) => one - other)];
  const spent = { leaderless: 0, overlap: 0 };
  for (const [index, time] of times.entries()) {
    const leaders = members.filter((answers) => answers.findLast(({ at }) => at <= time)?.leads).length;
    if (leaders !== 1) spent[leaders === 0 ? "leaderless" : "overlap"] += (times[index + 1] ?? to) - time;
  }
  return spent;
}

/**
 * Kills the store of a new cluster, starts it again with its data, and adds a sample to the row.
 *
 * @throws {UnavailableError} If this machine lacks a prerequisite.
 */
export async function playOutage({ contender, members, outcome }: Row, effort: Effort): Promise<void> {
  await using election = await Election.open(contender, members);
  const { store, rivals } = election;
  if (store === undefined) throw new TypeError(`${contender.name} has no store`);
  await election.startAll();
  await calmLeader(election, contender);
  const from = Date.now();
  await store.stop();
  await sleep(effort.ms(STORE_AWAY));
  await store.start();
  await sleep(effort.ms(AFTERMATH));
  await election.agreed();
  const to = Date.now();
  // This rejects for a member that has died, whose last answer would otherwise count to the end.
  await Promise.all(rivals.map((rival) => rival.rest()));
  const { leaderless, overlap } = coverage(rivals.map(({ answers }) => answers), from, to);
  outcome.leaderless.push(leaderless);
  outcome.overlap.push(overlap);
}
