/**
 * Faults that depose the leader. The other members elect a successor and keep it after the fault heals.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { countHappenings } from "../../../support/harness/stand.ts";
import type { ClusterRecord } from "../../../support/harness/process_cluster.ts";
import type { MemberProcess } from "../../../support/harness/member_process.ts";
import { assertNoRemovals, assertPowerless, assertWokenAsFollower } from "./record.ts";
import type { Outcome, Scene } from "./scene.ts";
import type { NamespacedMembers } from "./namespaced_members.ts";

/** A fault that targets the leader. */
export interface Blow extends Pick<Scene, "name" | "isVariant"> {
  /** Returns the members affected along with the leader. Defaults to none. */
  company?(stage: NamespacedMembers, leader: MemberProcess): MemberProcess[];
  /** Injects the fault. Resolves to the machine time at or just before the injection. */
  strike(stage: NamespacedMembers, leader: MemberProcess, company: readonly MemberProcess[]): Promise<number>;
  /** Whether the leader keeps running but loses two-way contact with a majority. */
  readonly cutsOff: boolean;
  /**
   * Whether the other members also lose datagrams. If so, they may need several attempts and lose contact with each
   * other.
   */
  readonly lossy?: boolean;
}

/** Creates the scene for a fault. */
export function displacing(blow: Blow): Scene {
  return { name: blow.name, isVariant: blow.isVariant, play: (stage) => displace(stage, blow) };
}

async function displace(stage: NamespacedMembers, blow: Blow): Promise<Outcome> {
  const leader = await stage.begin();
  const company = blow.company?.(stage, leader) ?? [];
  const others = stage.others(leader, ...company);
  const at = await blow.strike(stage, leader, company);
  const from = stage.now();
  const successor = await stage.electedAmong(others);
  await stage.hold(2);
  const to = stage.now();
  const stopped = [leader, ...company].filter(({ condition }) => condition === "paused");
  const { last, healing } = await stage.reunite();
  return {
    leaders: `${stage.name(leader)} -> ${stage.name(successor)}`,
    struck: { at, id: leader.id },
    stopped: stopped.map(({ id }) => id),
    healing,
    always(record: ClusterRecord): void {
      if (blow.cutsOff) assertPowerless(record, [leader, ...company], { from, to });
      for (const member of stopped) assertWokenAsFollower(record, member);
    },
    usually(record: ClusterRecord): void {
      if (blow.lossy) return;
      assertNoRemovals(record, others);
      assertEquals(last.id, successor.id, "the final leader");
      assertEquals(countHappenings(record, "elected"), 1, "elections");
    },
  };
}
