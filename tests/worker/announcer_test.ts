import { assertEquals } from "@std/assert";
import { createMember, step, wakeAt } from "../../src/core/step.ts";
import { announce, Announcer } from "../../src/worker/announcer.ts";
import { configOf, EPOCH, TIMEOUT } from "../core/harness.ts";

Deno.test("each event has its post on the channel and its report", () => {
  const [member, leader] = [{ id: "b" }, { id: "c", token: 9 }];
  const ofPeer = { id: "b", term: 7, peer: member };
  for (
    const [{ kind: type, ...fields }, post] of [
      [{ kind: "added", member }, ofPeer],
      [{ kind: "updated", member }, ofPeer],
      [{ kind: "removed", member }, ofPeer],
      [{ kind: "removed", member, hasLeft: true }, ofPeer],
      [{ kind: "leader", leader, election: "mail" }, { id: "c", term: 9, leader }],
      [{ kind: "leader", leader: null, election: undefined }, { id: null, term: null, leader: null }],
      [{ kind: "elected", id: "a", token: 8, election: "mail" }, { id: "a", term: 8 }],
      [{ kind: "resigned", id: "a", token: 8, reason: "failed", election: "mail" }, {
        id: "a",
        term: 8,
        reason: "failed",
      }],
    ]
  ) {
    const posts = [];
    assertEquals(announce({ kind: type, ...fields }, 7, { tell: (change) => posts.push(change) }), { type, ...fields });
    assertEquals(posts, [{ type, ...post, election: fields.election ?? null }]);
  }
});

Deno.test("the answer to a query says that a member leads only while its lease holds and its token is minted", async () => {
  const member = createMember(configOf(1), { now: 0, wall: EPOCH });
  let [now, isMinted] = [0, true];
  step(member, { kind: "peers", addresses: [], clusterSize: 1, now, wall: EPOCH });
  while (now < 4 * TIMEOUT) step(member, { kind: "tick", now: now = wakeAt(member), wall: EPOCH + now });
  const gate = { named: (leader) => ({ ...leader, token: 42 }), isMinted: () => isMinted };
  const settings = { id: "m1", cluster: "c", broadcast: crypto.randomUUID() };
  const announcer = new Announcer(settings, member, gate, { now: () => now, wall: () => EPOCH + now }, () => {});
  const channel = new BroadcastChannel(settings.broadcast);
  const query = () =>
    new Promise((resolve) => {
      channel.onmessage = ({ data }) => resolve([data.type, data.id, data.leader.id, data.term, data.isLeader]);
      channel.postMessage({ type: "query" });
    });
  try {
    assertEquals(await query(), ["state", "m1", "m1", 42, true]);
    isMinted = false;
    assertEquals(await query(), ["state", "m1", "m1", 42, false]);
    [now, isMinted] = [now + TIMEOUT, true];
    assertEquals(await query(), ["state", "m1", "m1", 42, false]);
  } finally {
    channel.close();
    await announcer.close();
  }
});
