import { assertEquals } from "@std/assert";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { until } from "../../support/harness/waiting.ts";

Deno.test("a fake posts only if it is given a channel, and needs no close", {
  sanitizeOps: true,
  sanitizeResources: true,
}, async () => {
  const channel = new BroadcastChannel("democracy");
  const posts = [];
  channel.onmessage = ({ data: { self, type, id, term, election } }) => posts.push([self, type, id, term, election]);
  await new FakeDemocracy({ id: "mute" }).elect();
  const fake = new FakeDemocracy({ id: "a", broadcast: "democracy" });
  await fake.elect();
  await fake.addPeer("b");
  await fake.elect({ id: "b", election: "feed" });
  await fake.lose();
  await until("all posts arrive", () => posts.length >= 6).finally(() => channel.close());
  assertEquals(posts, [
    ["a", "elected", "a", 1, null],
    ["a", "leader", "a", 1, null],
    ["a", "added", "b", 1, null],
    ["a", "leader", "b", 2, "feed"],
    ["a", "resigned", "a", 1, null],
    ["a", "leader", null, null, null],
  ]);
});
