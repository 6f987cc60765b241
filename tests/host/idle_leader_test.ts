/** A leader that has never had work is reported, or hands over, in virtual time. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import type { Democracy } from "../../mod.ts";
import { markAgent } from "../../src/host/work/agent.ts";
import { Sidecar } from "../../src/sidecar/sidecar.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";

const nothing = (): void => {};

/** Does what `democracy sidecar` does with its member. */
function sidecarOf(democracy, elections = []) {
  markAgent(democracy, elections.length === 0 ? "sidecar" : "server");
  new Sidecar({ democracy, cluster: "shop", timeout: 3000, elections, waits: { settle: 0, hold: 0 } }).stop();
}

/** Does what `democracy exec` does with its member, in the default election or a named one. */
function execOn(member, name?) {
  markAgent(member, "command");
  const election = name === undefined ? member : member.election(name, { rebalance: false });
  election.lead(({ signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve))).catch(nothing);
}

/** Three members, of which `web` leads. */
class Shop implements AsyncDisposable {
  readonly network = memoryNetwork();
  readonly warnings: string[] = [];
  readonly #members = this.network.cluster(3, (index) => {
    const warn = (text: string): void => void this.warnings.push(`${index}: ${text}`);
    return { interval: 1000, timeout: 3000, logger: { debug: nothing, info: nothing, warn, error: warn } };
  });
  readonly web = this.#members[0]!;
  readonly bystander = this.#members[1]!;
  readonly worker = this.#members[2]!;

  async elect(): Promise<void> {
    await this.network.until(() => this.web.isLeader());
  }

  async warningsAfter(ms: number): Promise<number> {
    await this.network.advance(ms);
    return this.warnings.length;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.network.close();
  }
}

Deno.test("a member warns once after 30 s behind a leader without work, and no lead moves", async () => {
  await using shop = new Shop();
  void shop.worker.whileLeading(nothing);
  void shop.web.election("other").whileLeading(nothing);
  await shop.elect();
  assertEquals(await shop.warningsAfter(29_000), 0);
  const [{ token }, { dropped }] = [shop.web, shop.bystander.stats()];
  assertEquals(await shop.warningsAfter(2000), 1);
  assertMatch(shop.warnings[0]!, /^2: .* leader member-0 .* eligible: false .* named election/);
  assertEquals(await shop.warningsAfter(60_000), 1);
  assertEquals(shop.web.token, token);
  assertEquals(shop.bystander.stats().dropped, dropped);
});

Deno.test("a member that begins to wait later has its own 30 s", async () => {
  await using shop = new Shop();
  assertEquals(await shop.warningsAfter(60_000), 0);
  void shop.worker.whileLeading(nothing);
  assertEquals(await shop.warningsAfter(29_000), 0);
  assertEquals(await shop.warningsAfter(12_000), 1);
});

Deno.test("a new leader has 30 s to declare its work", async () => {
  await using shop = new Shop();
  void shop.worker.whileLeading(nothing);
  await shop.elect();
  await shop.network.advance(20_000);
  void shop.web.resign({ to: shop.bystander.id });
  assertEquals(await shop.warningsAfter(29_000), 0);
  assertEquals(await shop.warningsAfter(5000), 1);
  assertMatch(shop.warnings[0]!, /leader member-1 /);
});

const HEALTHY: Record<string, (members: Record<"web" | "worker", Democracy>, loop: AbortController) => unknown> = {
  "the leader has a loop": ({ web }) => web.whileLeading(nothing),
  "the leader's work is done": ({ web }) => web.lead(nothing),
  "the waiting member is a sidecar": ({ worker }) => sidecarOf(worker),
  "the wait was cancelled": (_, loop) => loop.abort(),
  "the waiting member is not eligible": ({ worker }) => worker.update({ eligible: false }),
};

for (const [name, act] of Object.entries(HEALTHY)) {
  Deno.test(`nobody warns if ${name}`, async () => {
    await using shop = new Shop();
    const loop = new AbortController();
    void shop.worker.whileLeading(nothing, { signal: loop.signal });
    await shop.elect();
    await shop.network.advance(20_000);
    act(shop, loop);
    assertEquals(await shop.warningsAfter(45_000), 0);
    assert(shop.web.isLeader());
  });
}

/** Lets `web` win the named election before `worker` enters it. */
async function enterOutbox(shop, onWeb, onWorker = (outbox) => outbox.whileLeading(nothing)) {
  onWeb(shop.web.election("outbox", { rebalance: false }));
  await shop.network.until(() => shop.web.election("outbox").isLeader());
  void onWorker(shop.worker.election("outbox", { rebalance: false }));
}

Deno.test("a member warns once of a named election's leader without work, among many that need no loop", async () => {
  await using shop = new Shop();
  for (let n = 0; n < 25; n++) shop.web.election(`route-${n}`);
  await shop.network.advance(15_000);
  await enterOutbox(shop, (outbox) => outbox.leader());
  assertEquals(await shop.warningsAfter(29_000), 0);
  assertEquals(await shop.warningsAfter(90_000), 1);
  assertMatch(shop.warnings[0], /^2: .* election "outbox", but its leader member-0 .* elections\(\) instead/);
});

Deno.test("a member warns of at most ten named elections, and still of the default one", async () => {
  await using shop = new Shop();
  const enter = (member) => Array.from({ length: 15 }, (_, n) => member.election(`tenant-${n}`, { rebalance: false }));
  enter(shop.web);
  await shop.network.advance(15_000);
  for (const election of enter(shop.worker)) void election.whileLeading(nothing);
  assertEquals(await shop.warningsAfter(90_000), 10);
  void shop.worker.whileLeading(nothing);
  assertEquals(await shop.warningsAfter(45_000), 11);
});

Deno.test("nobody warns in a named election if the leader has had work, or nobody waits in a loop", async () => {
  for (
    const programs of [[(outbox) => outbox.lead(nothing)], [nothing, (outbox) => outbox.lead(nothing).catch(nothing)]]
  ) {
    await using shop = new Shop();
    await enterOutbox(shop, ...programs);
    assertEquals(await shop.warningsAfter(75_000), 0);
  }
});

Deno.test("nobody warns of a sidecar, whose clients may work in its named elections", async () => {
  await using shop = new Shop();
  await enterOutbox(shop, () => sidecarOf(shop.web, ["outbox"]));
  assertEquals(await shop.warningsAfter(75_000), 0);
});

Deno.test("exec warns of a leader without work, in the words of the command line", async () => {
  await using shop = new Shop();
  execOn(shop.worker);
  await shop.elect();
  assertEquals(await shop.warningsAfter(29_000), 0);
  assertEquals(await shop.warningsAfter(60_000), 1);
  assertMatch(
    shop.warnings[0],
    /command, but the leader member-0 .* --eligible false .* --election NAME\. .* stop all/,
  );
});

Deno.test("exec --election warns of a leader without work in its election", async () => {
  await using shop = new Shop();
  await enterOutbox(shop, nothing, () => execOn(shop.worker, "outbox"));
  assertEquals(await shop.warningsAfter(75_000), 1);
  assertMatch(shop.warnings[0], /election "outbox"/);
});

const BESIDE_NAMED_EXEC = {
  "a plain exec": [true, execOn],
  "a loop": [true, (member) => member.whileLeading(nothing)],
  "a sidecar": [true, sidecarOf],
  "a sidecar with named elections": [false, (member) => sidecarOf(member, ["feed"])],
  "another exec --election": [false, (member) => execOn(member, "feed")],
};
for (const [what, [isGiven, program]] of Object.entries(BESIDE_NAMED_EXEC)) {
  Deno.test(`exec --election ${isGiven ? "hands the default election to" : "keeps the lead beside"} ${what}`, async () => {
    await using shop = new Shop();
    execOn(shop.web, "nightly");
    await shop.elect();
    await shop.network.advance(60_000);
    const { token } = shop.web.election("nightly");
    void program(shop.worker);
    assertEquals(await shop.warningsAfter(11_000), 0);
    assertEquals([shop.web.isLeader(), shop.worker.isLeader()], [!isGiven, isGiven]);
    assertEquals(shop.web.election("nightly").token, token);
    assert(token !== null);
  });
}

Deno.test("exec --election offers the lead to a new member without waiting for its period", async () => {
  await using network = memoryNetwork();
  const options = { cluster: "shop", witness: network.witness() };
  const named = network.join({ source: "10.0.0.1:7000", ...options });
  execOn(named, "nightly");
  for (const [index, wait] of [60_000, 25_000, 27_500].entries()) {
    await network.advance(wait);
    assert(named.isLeader());
    const plain = network.join({ source: `10.0.0.${index + 2}:7000`, ...options });
    execOn(plain);
    await network.advance(2000);
    assert(plain.isLeader());
    await plain.close();
  }
});

Deno.test("a plain exec that becomes eligible late gets the lead at once, and no warning", async () => {
  for (const wait of [60_000, 62_500, 65_000, 67_500]) {
    await using shop = new Shop();
    execOn(shop.web, "nightly");
    void shop.worker.update({ eligible: false });
    execOn(shop.worker);
    await shop.network.advance(wait);
    void shop.worker.update({ eligible: true });
    assertEquals([await shop.warningsAfter(3000), shop.worker.isLeader()], [0, true]);
  }
});
