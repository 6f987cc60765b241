/**
 * Scenes that end with a new leader. Each returns one sample, in ms.
 *
 * @module
 */

import { sleep, until } from "../../../support/harness/waiting.ts";
import type { Contender } from "./contender.ts";
import { AGREEMENT, Election } from "./election.ts";
import type { Row } from "./outcome.ts";
import type { Rival } from "./rival.ts";

/** The names of the scenes, in playing order. */
export const SCENES = ["start", "crash", "stop", "resign", "pause"] as const;
/** The name of a scene. */
export type Scene = (typeof SCENES)[number];

/** Minimum time that a replaced leader stays paused, in ms. Members detect pauses of 500 ms or more. */
const PAUSE = 1000;

/** Waits until a restarted member takes part fully, and then for a random point in the interval. */
export async function calmLeader(election: Election, { interval, timeout }: Contender): Promise<Rival> {
  await election.whole();
  await sleep(timeout + Math.random() * interval);
  return await election.agreed();
}

async function start(election: Election, { timeout }: Contender): Promise<number> {
  await election.endAll();
  // A server still holds the last leader's lock.
  await sleep(timeout);
  await election.startAll();
  const begun = Date.now();
  await until("one leads", () => election.rivals.some(({ leads }) => leads), AGREEMENT);
  const claims = election.rivals.flatMap(({ answers }) => answers).filter(({ leads }) => leads);
  return Math.max(0, Math.min(...claims.map(({ at }) => at)) - begun);
}

async function crash(election: Election, contender: Contender): Promise<number> {
  const leader = await calmLeader(election, contender);
  const at = leader.signal("SIGKILL");
  const successor = await election.successor(leader, at);
  await election.restart(leader);
  return successor.at - at;
}

async function stop(election: Election, contender: Contender): Promise<number> {
  const leader = await calmLeader(election, contender);
  const at = await leader.call("stop");
  const successor = await election.successor(leader, at);
  await leader.gone();
  await election.restart(leader);
  return successor.at - at;
}

async function resign(election: Election, contender: Contender): Promise<number> {
  const leader = await calmLeader(election, contender);
  const at = await leader.call("resign");
  return (await election.successor(leader, at)).at - at;
}

async function pause(election: Election, contender: Contender): Promise<number> {
  const { timeout } = contender;
  const leader = await calmLeader(election, contender);
  const at = leader.signal("SIGSTOP");
  let replaced = true;
  try {
    await election.successor(leader, at, 10 * timeout + PAUSE).catch(() => replaced = false);
    await sleep(Math.max(timeout, PAUSE));
  } finally {
    leader.signal("SIGCONT");
  }
  if (!replaced) return NaN;
  await until("the paused member answers", () => leader.answers.some((answer) => answer.woke && answer.at > at));
  const first = leader.answers.findLast(({ woke }) => woke)!;
  if (!first.leads) return 0;
  // The resumed member may stay leader while its replacement steps down.
  await until("exactly one member leads", () => election.rivals.filter(({ leads }) => leads).length === 1, AGREEMENT);
  // A wrong first answer counts even if it is corrected within the same millisecond.
  return Math.max(1, Math.max(...election.rivals.map(({ answers }) => answers.at(-1)?.at ?? 0)) - first.at);
}

const PLAYS = { start, crash, stop, resign, pause };

/**
 * Plays each scene `samples` times in a new cluster, and adds the results to the row.
 *
 * @throws {UnavailableError} If this machine lacks a prerequisite.
 */
export async function play(
  { contender, members, outcome }: Row,
  scenes: readonly Scene[],
  samples: number,
): Promise<void> {
  await using election = await Election.open(contender, members);
  await election.startAll();
  for (const scene of scenes) {
    if (scene === "resign" && !election.rivals.every((rival) => rival.offers("resign"))) continue;
    // One wait for a successor that never comes is enough.
    for (let sample = 0; sample < samples && !outcome[scene].includes(NaN); sample++) {
      outcome[scene].push(await PLAYS[scene](election, contender));
    }
  }
}
