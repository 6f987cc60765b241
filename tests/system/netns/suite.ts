/**
 * Plays the scenes with five processes: one of each kind of fault for every change, and their variants at night.
 *
 * The processes are alternately Deno and Node. Each has a network namespace, connected to a bridge in another. The
 * bridge cuts links, nftables drops datagrams, a relay delays, reorders and duplicates them, and signals stop and kill
 * processes.
 *
 * Each process checks `isLeader()` every millisecond or two, against a shared clock. In every scene, leaders must
 * overlap for 0 ms, tokens must grow, the majority must get a leader, and all must agree after healing. The last scene
 * has quorum `"none"`, to show that two leaders would be detected.
 *
 * @module
 */

import { reasonAgainst } from "../../../support/harness/netns/ability.ts";
import { badManners, JITTER, TWICE } from "./bad_manners.ts";
import { CUTS } from "./cuts.ts";
import { LOSSES } from "./losses.ts";
import type { Network } from "../../../support/harness/netns/network.ts";
import { PLAIN } from "./plain.ts";
import { RelayProcess } from "./relay_process.ts";
import { Runtimes } from "./runtimes.ts";
import { perform, type Report, type Scene, summary } from "./scene.ts";
import { SIGNALS } from "./signals.ts";
import { makeNetwork, NamespacedMembers, RELAY, RELAY_ADDRESSES, SOURCES } from "./namespaced_members.ts";
import { QUICK } from "../../../support/harness/members.ts";

const TITLE = "network namespaces";

/** Plays those of the scenes that are due, and clears the stage. */
type Play = (stage: NamespacedMembers, scenes: readonly Scene[]) => Promise<void>;

async function playDirect(network: Network, runtimes: Runtimes, play: Play): Promise<void> {
  const stage = await NamespacedMembers.set(network, runtimes);
  await play(stage, [...CUTS, ...SIGNALS, ...LOSSES]);
}

async function playRelayed(network: Network, runtimes: Runtimes, play: Play): Promise<void> {
  const manners = { bound: SOURCES, at: RELAY_ADDRESSES, jitter: JITTER, twice: TWICE };
  const relay = await RelayProcess.start(network, RELAY, manners);
  try {
    const stage = await NamespacedMembers.set(network, runtimes, { relay: () => Promise.resolve(RELAY_ADDRESSES) });
    await play(stage, badManners(relay));
  } finally {
    await relay.end();
  }
}

async function playPlain(network: Network, runtimes: Runtimes, play: Play): Promise<void> {
  // Both leaders must last, also through a machine's pause.
  const stage = await NamespacedMembers.set(network, runtimes, { quorum: "none", timeout: QUICK.timeout });
  await play(stage, [PLAIN]);
}

async function suite({ step }: Deno.TestContext, isDue: (scene: Scene) => boolean): Promise<void> {
  const reports: Report[] = [];
  const play: Play = async (stage, scenes) => {
    try {
      for (const scene of scenes.filter(isDue)) {
        await step(scene.name, async () => void reports.push(await perform(scene, stage)));
      }
    } finally {
      await stage.clear();
    }
  };
  const runtimes = await Runtimes.prepare();
  try {
    const network = await makeNetwork();
    try {
      await playDirect(network, runtimes, play);
      await playRelayed(network, runtimes, play);
      if (isDue(PLAIN)) await playPlain(network, runtimes, play);
    } finally {
      await network.remove();
    }
  } finally {
    await runtimes.remove();
    console.log(summary(reports));
  }
}

/** Registers a group's scenes, or skips them with the reason. */
export async function testScenes(group: "slow" | "nightly"): Promise<void> {
  const isDue = ({ isVariant }: Scene): boolean => group === (isVariant ? "nightly" : "slow");
  const reason = await reasonAgainst();
  if (reason === undefined) return Deno.test(`${TITLE}: five processes under network faults`, (t) => suite(t, isDue));
  console.log(`${TITLE}: tests are skipped: ${reason}`);
  for (const { name } of [...CUTS, ...SIGNALS, ...LOSSES, ...badManners(), PLAIN].filter(isDue)) {
    Deno.test({ name: `${TITLE}: ${name} (skipped: ${reason})`, ignore: true, fn: () => {} });
  }
}
