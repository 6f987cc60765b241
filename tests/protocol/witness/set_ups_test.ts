/**
 * Checks "What each set-up cannot do" in docs/start/choosing.md, and its advice, on real members in virtual time.
 */

import { assert, assertEquals } from "@std/assert";
import { onLeader, onOwner } from "../../../src/http/mod.ts";
import { runOnce } from "../../../src/jobs/mod.ts";
import { cluster, SECOND, watched } from "../../jobs/scene.ts";

const SHARDS = ["a", "b", "c", "d", "e", "f"];
const byPath = ({ url }) => new URL(url).pathname.slice(1);
const post = (name = "") => new Request(`http://shop.test/${name}`, { method: "POST" });

/** Gives a member the shards, and a server on loopback that responds with its id. */
function own(member, servers) {
  const shards = member.spread(SHARDS, { start() {} });
  const handle = onOwner(shards, byPath, () => new Response(member.id));
  const { addr } = servers.use(Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, handle));
  void member.update({ metadata: { url: `http://127.0.0.1:${addr.port}` } });
  return { member, shards };
}

for (const [name, loss] of [["with UDP", 0], ["without UDP", 1]]) {
  const hasUdp = loss === 0;

  Deno.test(`${name}: shards, leader(), messages and forwarding`, async () => {
    await using scene = await cluster(3, { loss });
    await using servers = new AsyncDisposableStack();
    const owners = scene.members().map((member) => own(member, servers));
    await scene.run(60 * SECOND);
    assertEquals(owners.map(({ shards }) => shards.owned().length).sort(), hasUdp ? [2, 2, 2] : [0, 0, 6]);
    const [leader, [follower]] = [scene.leader(), scene.followers()];
    assertEquals(follower.leader()?.id, hasUdp ? leader.id : undefined);

    const heard = [];
    follower.on("news", (text) => heard.push(text));
    leader.send("news", "hello");
    await scene.run(5 * SECOND);
    assertEquals(heard, hasUdp ? ["hello"] : []);

    const ownerOf = (member) => owners.find((each) => each.member === member);
    const request = () => post(ownerOf(leader).shards.owned()[0]);
    const options = hasUdp ? {} : { hold: 0 };
    const never = () => assert(false, "the request must not run on the follower");
    const response = await onOwner(ownerOf(follower).shards, byPath, never, options)(request());
    assertEquals([response.status, await response.text() === leader.id], hasUdp ? [200, true] : [503, false]);
    if (!hasUdp) assertEquals((await onLeader(follower, never, options)(request())).status, 503);
  });

  Deno.test(`${name}: a release script migrates once and ends, while a replica keeps its loop`, async () => {
    await using scene = await cluster(2, { loss });
    const counts = { loops: 0, migrations: 0 };
    for (const member of scene.members()) void member.whileLeading(() => void counts.loops++);
    await scene.run(60 * SECOND);
    const { loops } = counts;
    assert(loops > 0);
    const leader = scene.leader();
    const scripts = scene.add(2);
    const calls = scripts.map((member) => watched(runOnce(member, "migration", () => void counts.migrations++)));
    await scene.until(() => calls.every(({ state }) => state === "resolved"), 30 * SECOND);
    await scene.close(scripts);
    await scene.run(30 * SECOND);
    assertEquals(counts, { loops, migrations: 1 });
    assert(leader.isLeader());
  });
}

// Beyond ten members, not all of them exchange heartbeats.
for (const size of [2, 12]) {
  Deno.test(`a replica with an empty spread owns nothing, and routes to ${size} owners, also while one closes`, async () => {
    await using scene = await cluster(size);
    await using servers = new AsyncDisposableStack();
    const owners = scene.members().map((member) => own(member, servers));
    const none = scene.start().spread([], { start() {} });
    const handle = onOwner(none, byPath, () => new Response("here"), { hold: 600_000 });
    const ask = () => Promise.all(SHARDS.map(async (name) => (await handle(post(name))).text()));
    const ownerIds = () => SHARDS.map((name) => owners.find(({ shards }) => shards.owned().includes(name))?.member.id);
    await scene.run(30 * SECOND);
    assertEquals(await ask(), ownerIds());

    await scene.close([owners.find(({ shards }) => shards.owned().length > 0).member]);
    const held = ask();
    await scene.run(5 * SECOND);
    assertEquals(await held, ownerIds());
    assertEquals([none.owned(), scene.warnings], [[], []]);
  });
}
