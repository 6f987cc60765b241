/** One member's broken `fencing` holds up nobody for long, and is reported. */

import {
  assert,
  assertEquals,
  assertGreater,
  assertLess,
  assertLessOrEqual,
  assertMatch,
  assertThrows,
} from "@std/assert";
import { kubernetesLease } from "../../../src/kubernetes/mod.ts";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { aborted, KINDS, serve, TIMEOUT } from "./kinds.ts";

const DEADLINE = 5000;
const WORKS = { mint: ({ term }) => Promise.resolve(term) };
const BROKEN = {
  "heeds its signal": ({ signal }) => aborted(signal).then(() => signal.throwIfAborted()),
  "never ends": () => new Promise(() => {}),
  rejects: () => Promise.reject(new Error("no route")),
  "returns nothing": () => undefined,
};

for (const [how, mint] of Object.entries(BROKEN)) {
  Deno.test(`a mint that ${how} costs one deadline, in every kind of election and for many shards`, async () => {
    await using network = memoryNetwork();
    const warnings = [];
    const logger = collecting(warnings);
    const members = network.cluster(3, (index) => ({ logger, preempt: true, fencing: index === 0 ? { mint } : WORKS }));
    const names = Array.from({ length: 90 }, (_, index) => `shard-${index}`);
    const spreads = members.map((member) => member.spread(names, { start() {} }));
    const named = members.map((member) => member.election("job", { rank: "weight" }));
    const isLed = () =>
      members[1].isLeader() && named[1].isLeader() && spreads.flatMap((each) => each.owned()).length === 90;
    await network.until(isLed, { within: 2 * TIMEOUT + DEADLINE });
    assertMatch(
      warnings[0],
      /No token could be minted for term \d+; this member stands aside for \d+ ms(, .* longer)?: /,
    );
    const healed = network.now;
    await network.until(() => !isLed() || network.now > healed + 20 * TIMEOUT);
    assert(isLed(), "neither rebalancing nor preemption hands the leads straight back");
  });
}

for (const kind of KINDS) {
  Deno.test(`the backoff of a ${kind} election grows, and ends with the fault`, async () => {
    await using network = memoryNetwork();
    const asked = [];
    let isDown = true;
    const mint = (request) => {
      if ((request.election === undefined) === (kind === "default")) asked.push(network.now);
      return isDown ? BROKEN.rejects() : WORKS.mint(request);
    };
    const job = serve(kind, network.cluster(1, { fencing: { mint } })[0], () => {});
    await network.advance(200 * TIMEOUT);
    const gaps = asked.slice(1).map((at, index) => at - asked[index]);
    assertLess(gaps[0], 7 * TIMEOUT);
    assertGreater(gaps.at(-1), 15 * TIMEOUT);
    assertLessOrEqual(Math.max(...gaps), 33 * TIMEOUT);
    isDown = false;
    await network.until(job.leads, { within: 33 * TIMEOUT });
  });
}

Deno.test("quorum().why names a mint that is late", async () => {
  await using network = memoryNetwork();
  const [member] = network.cluster(1, { fencing: { mint: BROKEN["never ends"] } });
  await network.advance(3 * TIMEOUT);
  assertMatch(member.quorum().why, /waiting for the token/);
  await network.advance(4 * TIMEOUT);
  assertMatch(member.quorum().why, /could not mint its last token: "fencing" did not answer within 5000 ms/);
});

Deno.test("a fencing that is slow everywhere gets more time", async () => {
  await using network = memoryNetwork();
  const members = network.cluster(3, { fencing: { mint: ({ term }) => network.sleep(8000).then(() => term) } });
  await network.until(() => members.some((member) => member.isLeader()), { within: 40 * TIMEOUT });
});

Deno.test("waiting behind other mints does not count against the deadline", async () => {
  await using network = memoryNetwork();
  const warnings = [];
  const fencing = { mint: ({ term }) => network.sleep(TIMEOUT).then(() => term) };
  const [member] = network.cluster(1, { fencing, logger: collecting(warnings) });
  const spread = member.spread(Array.from({ length: 100 }, (_, index) => `shard-${index}`), { start() {} });
  await network.until(() => spread.owned().length === 100);
  assertEquals(warnings, []);
});

Deno.test("a fencing sets its own deadline, as a Lease does by its patience", async () => {
  await using network = memoryNetwork();
  const mint = ({ term }) => network.sleep(8000).then(() => term);
  const [member] = network.cluster(1, { fencing: { mint, mintTimeout: 9000 } });
  await network.until(() => member.isLeader(), { within: 10 * TIMEOUT });
  assertThrows(() => network.cluster(1, { fencing: { mint, mintTimeout: "9s" } }), TypeError, "fencing.mintTimeout");
  const lease = kubernetesLease({ name: "a", namespace: "a", server: "https://127.0.0.1:1", timeLimit: 90_000 });
  assertGreater(lease.mintTimeout, 90_000);
});
