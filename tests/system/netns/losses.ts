/**
 * Scenes with random packet loss, alone and combined with other faults.
 *
 * @module
 */

import { assertLessOrEqual } from "@std/assert";
import { countHappenings } from "../../../support/harness/stand.ts";
import type { ClusterRecord } from "../../../support/harness/process_cluster.ts";
import { displacing } from "./displace.ts";
import { deaf, lossy } from "../../../support/harness/netns/faults.ts";
import type { Outcome, Scene } from "./scene.ts";
import { type NamespacedMembers, SCENE_TIME, TIMING } from "./namespaced_members.ts";

const PERCENT = 30;
/** Duration of the packet loss, in timeouts. */
const LENGTH = 12;
/** Random loss rarely costs a leader its lease. More leader changes than this are not due to chance. */
const MAX_CHANGES = 3;

function timeWithLeader(record: ClusterRecord): number {
  return record.beliefs.reduce((total, { from, to }) => total + to - from, 0);
}

async function loseAtRandom(stage: NamespacedMembers): Promise<Outcome> {
  const leader = await stage.begin();
  await stage.network.impose(...lossy(PERCENT));
  await stage.hold(LENGTH);
  const { seen, dropped } = await stage.network.counted();
  const during = await stage.cluster.record();
  const to = stage.now();
  await stage.network.heal();
  const last = await stage.cluster.agreed(SCENE_TIME);
  const share = timeWithLeader(during) / (LENGTH * TIMING.timeout);
  return {
    leaders: `${stage.name(leader)} -> ${stage.name(last)}`,
    healing: stage.now() - to,
    remark: `${(100 * dropped / seen).toFixed(1)} % of ${seen} datagrams lost, ` +
      `led ${Math.min(100, 100 * share).toFixed(1)} % of the time`,
    usually: (record: ClusterRecord): void => {
      assertLessOrEqual(countHappenings(record, "elected"), MAX_CHANGES, "changes of leader");
    },
  };
}

/** All scenes with packet loss. */
export const LOSSES: readonly Scene[] = [
  { name: `${PERCENT} % loss`, play: loseAtRandom },
  displacing({
    name: `${PERCENT} % loss, leader killed`,
    async strike(stage, leader): Promise<number> {
      await stage.impose(...lossy(PERCENT));
      return await stage.cluster.crash(leader);
    },
    cutsOff: false,
    lossy: true,
  }),
  displacing({
    name: `${PERCENT} % loss, leader deaf, another stopped`,
    isVariant: true,
    company: (stage, leader) => stage.others(leader).slice(0, 1),
    strike(stage, leader, company): Promise<number> {
      for (const member of company) member.signal("SIGSTOP");
      return stage.impose(...lossy(PERCENT), ...deaf(leader.id));
    },
    cutsOff: true,
    lossy: true,
  }),
];
