/**
 * Scenes with delayed, reordered and duplicated datagrams.
 *
 * @module
 */

import { assertEquals, assertGreater } from "@std/assert";
import { countHappenings } from "../../../support/harness/stand.ts";
import type { ClusterRecord } from "../../../support/harness/process_cluster.ts";
import { ISOLATED } from "./cuts.ts";
import { assertNoRemovals } from "./record.ts";
import type { RelayProcess } from "./relay_process.ts";
import type { Outcome, Scene } from "./scene.ts";
import type { NamespacedMembers } from "./namespaced_members.ts";

/** Maximum delay of a datagram, in ms. */
export const JITTER = 200;
/** The fraction of datagrams that are duplicated. */
export const TWICE = 0.2;
/** The observation period, in timeouts. */
const LENGTH = 8;

async function endure(stage: NamespacedMembers, relay: RelayProcess): Promise<Outcome> {
  const leader = await stage.begin();
  const before = await relay.deeds();
  await stage.hold(LENGTH);
  const after = await relay.deeds();
  const passed = after.passed - before.passed;
  const doubled = after.doubled - before.doubled;
  const overtaken = after.overtaken - before.overtaken;
  const last = await stage.cluster.agreed();
  return {
    leaders: `${stage.name(leader)} -> ${stage.name(last)}`,
    remark: `${passed} datagrams, ${doubled} twice, ${overtaken} overtaken`,
    always(): void {
      assertGreater(doubled, 0);
      assertGreater(overtaken, 0);
    },
    usually(record: ClusterRecord): void {
      assertNoRemovals(record, stage.cluster.members);
      assertEquals(countHappenings(record, "elected"), 0, "elections");
    },
  };
}

/** Returns the scenes that use the relay. Without a relay, only their names are usable. */
export function badManners(relay?: RelayProcess): Scene[] {
  const name = `${JITTER} ms jitter, reordered, ${100 * TWICE} % twice`;
  return [
    {
      name,
      play(stage: NamespacedMembers): Promise<Outcome> {
        if (relay === undefined) throw new Error("There is no relay");
        return endure(stage, relay);
      },
    },
    { name: `${name}, ${ISOLATED.name}`, isVariant: true, play: ISOLATED.play },
  ];
}
