/** What ordinary programs rely on in their handlers of `resigned` and `elected`. */

import { once } from "node:events";
import { assertEquals, assertLess, assertRejects } from "@std/assert";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { Child } from "../../support/harness/child.ts";
import { logged } from "../../support/harness/logged.ts";
import { NPM_IMPORTS } from "../../support/base/process.ts";

/** Three members, of which the first has led for a while. Disposal fails on a warning that is left. */
async function trio() {
  const network = memoryNetwork();
  const { warnings, logger } = logged();
  const [member, next, third] = network.cluster(3, { logger });
  await network.advance(3000);
  const dispose = () => network.close().then(() => assertEquals(left, []));
  let left: string[];
  return { network, warnings, member, next, third, [Symbol.asyncDispose]: () => (left = [...warnings], dispose()) };
}

const ENDINGS = {
  "resign()": [(member) => member.resign(), "requested"],
  "a drain": [(member) => member.update({ eligible: false }), "requested"],
  "close()": [(member) => member.close(), "closed"],
  "a failure": [(member) => member.lead(() => Promise.reject(new Error("boom"))).catch(() => {}), "failed"],
};

for (const [name, [end, reason]] of Object.entries(ENDINGS)) {
  Deno.test(`after ${name}, resigned follows the work and the release, and nothing waits for it`, async () => {
    await using scene = await trio();
    const { network, member, next } = scene;
    const seen = [];
    void member.whileLeading(async ({ signal }) => {
      await once(signal, "abort");
      await network.sleep(50);
      seen.push("work ends");
    });
    member.once("leader", (leader) => seen.push(leader));
    member.on("resigned", async (event) => {
      seen.push([event.reason, member.isLeader(), member.token, member.leader()]);
      await network.sleep(50);
      seen.push(`next leads: ${next.isLeader()}`);
      await new Promise(() => {});
    });
    await network.advance(1);
    void end(member);
    await network.advance(3000);
    assertEquals(seen, ["work ends", [reason, false, null, null], null, "next leads: true"]);
  });

  Deno.test(`${name} emits resigned only after the call has returned`, async () => {
    await using scene = await trio();
    const seen = [];
    const alarm = () => seen.push("alarm");
    void end(scene.member.on("resigned", alarm));
    scene.member.off("resigned", alarm).on("resigned", () => seen.push("heard"));
    await scene.network.advance(100);
    assertEquals(seen, ["heard"]);
  });
}

const IN_RESIGNED = {
  "resign": ({ member }) => member.resign(),
  "update": ({ member }) => member.update({ weight: 0 }),
  "send to the successor": ({ member, next }) => (member.send("state", 1), once(next, "state")),
  "close and join again": ({ member, network }) => member.close().then(() => network.restart(member).ready),
};

for (const [name, act] of Object.entries(IN_RESIGNED)) {
  Deno.test(`a handler of resigned can ${name}`, async () => {
    await using scene = await trio();
    let isDone = false;
    scene.member.once("resigned", () => act(scene).then(() => isDone = true));
    void scene.member.resign();
    await scene.network.until(() => isDone && scene.next.isLeader(), { within: 500 });
  });
}

const EXITS = [["member.resign()", 7], ["process.exit(0)", 0], ['setTimeout(() => { throw new Error("boom"); })', 1]];

for (const [ending, code] of EXITS) {
  Deno.test(`with a handler of resigned that exits with 7, ${ending} exits with ${code}`, async () => {
    const program = `import process from "node:process";
      import { Democracy } from ${JSON.stringify(import.meta.resolve("../../mod.ts"))};
      const member = new Democracy({ source: "127.0.0.1:0", peers: [], quarantine: "until-idle", timeout: 30_000 });
      member.on("resigned", () => process.exit(7)).on("elected", () => ${ending});`;
    await using child = new Child([Deno.execPath(), "eval", NPM_IMPORTS, program]);
    assertEquals((await child.overWithin(60_000)).code, code, child.stderr);
  });
}

Deno.test("a late handler of elected gets no past event", async () => {
  await using scene = await trio();
  let calls = 0;
  scene.member.on("elected", () => calls++);
  await scene.network.advance(6000);
  assertEquals([scene.member.isLeader(), calls], [true, 0]);
});

Deno.test("a throw in a lead() that was called on the leader slows no later hand-over", async () => {
  await using scene = await trio();
  const { network, member, next, third } = scene;
  const leader = () => [member, next, third].find((each) => each.isLeader());
  for (let round = 0; round < 3; round++) {
    await assertRejects(() => leader().lead(() => Promise.reject(new Error("boom"))));
    await network.advance(4000);
  }
  const successor = leader() === member ? next : member;
  const since = network.now;
  await leader().resign({ to: successor.id });
  await network.until(() => successor.isLeader());
  assertLess(network.now - since, 50);
});

Deno.test("work that leaves nothing behind, or stops by its signal, gets no warning", async () => {
  await using scene = await trio();
  const server = ({ signal }) => (signal.addEventListener("abort", () => {}), { [Symbol.dispose]() {} });
  for (let call = 0; call < 1100; call++) await scene.member.lead(() => {});
  void scene.member.whileLeading(server);
  const shards = scene.member.spread(["a"], { start: server });
  await scene.network.advance(3000);
  assertEquals([shards.owned(), scene.warnings], [["a"], []]);
});

Deno.test("whileLeading() rejects with an error that is neither a close nor its cancel", async () => {
  await using scene = await trio();
  await assertRejects(() => scene.member.whileLeading(() => {}, { signal: new AbortController() }), TypeError);
  await scene.member.whileLeading(() => {}, { signal: AbortSignal.abort("enough") });
});

Deno.test("a single lead() that fails after a slow start leaves the next lead to a member with work", async () => {
  await using scene = await trio();
  const { network, member, next, third } = scene;
  const worked = [];
  for (const each of [next, third]) void each.lead(() => worked.push(each));
  await assertRejects(() => member.lead(() => Promise.reject(new Error("boom"))));
  await network.advance(4000);
  await next.resign();
  await network.advance(500);
  assertEquals(worked.map(({ id }) => id), [next.id, third.id]);
});
