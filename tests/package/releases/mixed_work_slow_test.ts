/** Work that fails on one of today's members, beside members of e258c760, in virtual time. */

import { assert, assertEquals, assertGreaterOrEqual } from "@std/assert";
import { Switchboard } from "../../../src/testing/switchboard.ts";
import { VirtualClock } from "../../../src/testing/virtual_clock.ts";
import { quiet } from "../../support/harness/members.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";

const MODULES = ["api/democracy", "host/platform", "ipc/port", "worker/serve"];
const PEERS = [1, 2, 3].map((port) => `127.0.0.1:${port}`);
const why = await whyNoHistory();
const today = Object.assign({}, ...await Promise.all(MODULES.map((path) => import(`../../../src/${path}.ts`))));
const release = why === undefined && await loadRelease("e258c760", ...MODULES);
const ignore = () => {};

function clusterOf(...codes) {
  const clock = new VirtualClock(1);
  const switchboard = new Switchboard(clock);
  const members = codes.map(({ Democracy, onPlatform, localPorts, serve }, index) => {
    const source = PEERS[index];
    const start = () => {
      const [near, far] = localPorts();
      serve(far, (_, handlers) => Promise.resolve(switchboard.bind(source, handlers)), clock);
      return { ...near, terminate: () => Promise.resolve() };
    };
    const options = { id: source, source, peers: PEERS, weight: 3 - index, logger: quiet, broadcast: false };
    return new Democracy(onPlatform(options, { clock, start, scope: "mixed" }));
  });
  const advance = (ms) => clock.run(ms, () => false);
  return {
    members,
    advance,
    failAfter: (ms) => new Promise((_, reject) => clock.after(ms, () => reject(new Error("The disk is full")))),
    [Symbol.asyncDispose]: () => Promise.all([...members.map((member) => member.close()), advance(5000)]),
  };
}

Deno.test(skipIf(why, "e258c760 keeps elections and shards from a member that is held down"), async () => {
  await using cluster = clusterOf(today, release, release);
  let running = 0;
  let tries = 0;
  for (const [index, member] of cluster.members.entries()) {
    const start = ({ signal }) => {
      if (index === 0) return cluster.failAfter(70_000).finally(() => tries += 1);
      running += 1;
      signal.addEventListener("abort", () => running -= 1);
    };
    member.spread([..."abcdef"], { start });
    for (const name of "uvwxyz") void member.election(name).whileLeading(start);
  }
  await cluster.advance(160_000);
  assertGreaterOrEqual(tries, 6, "two shards and an election have failed twice");
  for (let count = 0; count < 10; count++) {
    assertEquals(running, 12);
    await cluster.advance(10_000);
  }
});

Deno.test(skipIf(why, "an offered lead passes a member of e258c760, which does not answer"), async () => {
  await using cluster = clusterOf(today, release, today);
  const [first, old, third] = cluster.members;
  void old.whileLeading(ignore);
  await cluster.advance(3000);
  assert(first.isLeader());
  first.lead(() => cluster.failAfter(0)).catch(ignore);
  await cluster.advance(3000);
  void old.resign();
  await cluster.advance(15_000);
  assert(first.isLeader());
  void third.lead(ignore);
  await cluster.advance(11_000);
  assert(third.isLeader());
});
