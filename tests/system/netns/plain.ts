/**
 * Plain democracy, in which each side of a partition has a leader. This proves that the other scenes could detect two
 * leaders.
 *
 * @module
 */

import { assertEquals, assertGreater } from "@std/assert";
import type { ClusterRecord } from "../../../support/harness/process_cluster.ts";
import { parted } from "../../../support/harness/netns/faults.ts";
import type { Outcome, Scene } from "./scene.ts";
import type { NamespacedMembers } from "./namespaced_members.ts";

async function splitInTwo(stage: NamespacedMembers): Promise<Outcome> {
  const leader = await stage.begin();
  const others = stage.others(leader);
  const near = [leader, ...others.slice(-1)];
  const far = others.slice(0, -1);
  const at = await stage.impose(...parted(near.map(({ id }) => id), far.map(({ id }) => id)));
  const second = await stage.electedAmong(far);
  await stage.hold(2);
  const { last, healing } = await stage.reunite();
  return {
    leaders: `${stage.name(leader)}, ${stage.name(second)}`,
    struck: { at, id: leader.id },
    healing,
    remark: "quorum: none; two leaders are expected",
    always(record: ClusterRecord): void {
      assertGreater(record.contradiction.ms, stage.cluster.settings.timeout, "ms for which both sides had a leader");
      assertEquals(last.id, stage.cluster.members.find(({ id }) => [leader.id, second.id].includes(id))?.id);
    },
  };
}

/** A 2 | 3 partition in plain democracy. */
export const PLAIN: Scene = { name: "plain democracy, 2 | 3", plain: true, play: splitInTwo };
