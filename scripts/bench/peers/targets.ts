/**
 * This library's bounds in the comparison. They leave room for the spread between runs.
 *
 * @module
 */

import { DEFAULT_TIMING } from "../../../support/harness/stand.ts";
import { bounded, type Figure } from "../figure.ts";
import type { Contender } from "./contender.ts";
import { DEMOCRACY, LOCAL, MEMBERLIST, OURS, WITNESSED } from "./contenders.ts";
import type { Row } from "./outcome.ts";

/** By cluster size: a follower's CPU as a multiple of a peer's, and its packets per second. */
const COSTS = [
  { members: 3, peer: DEMOCRACY, cpu: 3, packets: 10.5 },
  { members: 10, peer: MEMBERLIST, cpu: 1.8, packets: 26 },
];
/** In ms. */
const HAND_OVER = 30;
/** In ms. The host proves the end of the leader, so nobody waits for its lease. */
const LOCAL_FAILOVER = 50;

function* figuresOf({ contender, members, outcome }: Row, rows: readonly Row[], isWarm: boolean): Generator<Figure> {
  const figure = (what: string, unit: string, values: number[], median: number): Figure =>
    bounded({ what: `${contender.name}, ${members} members: ${what}`, unit, values }, { median });
  if (contender === LOCAL) yield figure("SIGKILL to another leader", "ms", outcome.crash, LOCAL_FAILOVER);
  if (WITNESSED.includes(contender)) return;
  const cost = COSTS.find((cost) => cost.members === members);
  if (cost !== undefined) {
    const theirs = rows.find((row) => row.contender === cost.peer && row.members === members)?.outcome.cpu ?? [];
    // Windows with the same index ran at the same time, under the same load.
    const ratios = outcome.cpu.slice(0, theirs.length).map((cpu, window) => cpu / (theirs[window] ?? NaN));
    if (isWarm) yield figure(`CPU against ${cost.peer.name}`, "x", ratios, cost.cpu);
    yield figure("packets of a follower", "/s", outcome.sent, cost.packets);
  }
  yield figure("resign() to another leader", "ms", outcome.resign, HAND_OVER);
  yield figure("close() to another leader", "ms", outcome.stop, HAND_OVER);
}

/** Targets apply to this library at the default timing. */
function isJudged({ name, interval }: Contender): boolean {
  return name.startsWith(OURS) && interval === DEFAULT_TIMING.interval;
}

/** Whether the targets for an idle cluster's cost need this system. */
export function isInCostTarget(contender: Contender): boolean {
  return (isJudged(contender) && !WITNESSED.includes(contender)) || COSTS.some(({ peer }) => peer === contender);
}

/** Returns the measured figures that have a target. */
export function targetsOf(rows: readonly Row[], isWarm = true): Figure[] {
  return rows
    .filter(({ contender }) => isJudged(contender))
    .flatMap((row) => [...figuresOf(row, rows, isWarm)])
    .filter(({ values }) => values.length > 0);
}
