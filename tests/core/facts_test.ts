/** What the core must get right for its kernel, by the table "What else safety rests on" in `protocol.md`. */

import { assert, assertEquals, assertNotEquals } from "@std/assert";
import {
  addressOf,
  bootOf,
  claimOf,
  configOf,
  INTERVAL,
  messages,
  ofKind,
  puppetOf,
  sizesOf,
  Solo,
  TIMEOUT,
} from "./harness.ts";

/** A member that only votes, with the puppets m2 and m3. */
function voter(options = {}, puppet = {}) {
  const solo = new Solo([puppetOf(2, puppet), puppetOf(3, puppet)], { eligible: false, ...options });
  for (const each of solo.puppets) solo.introduce(each);
  return solo;
}

function removeSecondByRumor(solo) {
  const [second, third] = solo.puppets;
  second.answers = false;
  solo.tell(third, { kind: "dead", address: second.address, boot: second.boot, incarnation: 1, left: true });
  while (solo.ids.includes(second.id)) solo.advance(10);
}

const noncesTo = (solo, n) =>
  messages(solo.log, "ping").filter(({ address }) => address === addressOf(n)).map(({ message }) => message.nonce);
/** m4 takes the place of m2 in the list, so four voters count until m2 is retired. */
const dropSecond = (solo) => solo.input({ kind: "peers", addresses: [3, 4].map(addressOf), clusterSize: 3 });

Deno.test("a stranger's leave under a voter's boot frees no vote", () => {
  const solo = voter();
  const [second, third] = solo.puppets;
  assertEquals(solo.claim(second, claimOf(10)), "granted");
  removeSecondByRumor(solo);
  const stranger = puppetOf(9, { boot: second.boot });
  solo.introduce(stranger);
  assertEquals(solo.ids, ["m3", "m9"]);
  solo.leave(stranger, { idle: true });
  assertEquals(solo.claim(third, claimOf(11)), "held");
});

Deno.test("a status that a newer one has overtaken does not show that a voter is idle", () => {
  const solo = voter({}, { idle: false, beat: 100 });
  for (const puppet of solo.puppets) solo.ping({ ...puppet, idle: true, beat: 1 });
  assertEquals(solo.claim(solo.puppets[0], claimOf(10)), "quarantined");
  for (const puppet of solo.puppets) solo.ping(Object.assign(puppet, { idle: true }));
  assertEquals(solo.claim(solo.puppets[0], claimOf(11)), "granted");
});

Deno.test("the nonces of voters' pings depend on the process's seed, and not on its pings to strangers", () => {
  const [alone, visited, other] = [voter(), voter(), voter({ nonceSeed: configOf(5).nonceSeed })];
  visited.introduce(puppetOf(9));
  for (const solo of [alone, visited, other]) solo.advance(2 * INTERVAL);
  assert(noncesTo(visited, 9).length > 0);
  const toVoters = (solo) => [2, 3].flatMap((n) => noncesTo(solo, n)).sort();
  assertEquals(toVoters(visited), toVoters(alone));
  assertEquals(toVoters(other).filter((nonce) => toVoters(alone).includes(nonce)), []);
});

Deno.test("clones of a snapshot that wake at different times draw different boots, and present no old cookie", () => {
  const boots = [60_000, 61_000].map((skew) => {
    const solo = voter({ hasKey: true }, { answers: false });
    solo.skew = skew;
    const effects = solo.advance(INTERVAL);
    assertEquals(new Set(messages(effects, "ping").map(({ cookie }) => cookie)), new Set([""]));
    return ofKind(effects, "reboot")[0].boot;
  });
  assertNotEquals(boots[0], boots[1]);
});

Deno.test("a member that gets its first key after a clock jump takes a new boot in the same step", () => {
  const solo = voter();
  solo.skew = 60_000;
  assertEquals(ofKind(solo.advance(INTERVAL), "reboot"), []);
  assertEquals(ofKind(solo.input({ kind: "update", hasKey: true }), "reboot").length, 1);
});

Deno.test("a cookie holds for one address, and a new process is not shown that of its predecessor", () => {
  const solo = voter();
  const greetings = [2, 3].map((n) =>
    messages(solo.ping(puppetOf(n, { boot: bootOf(22) }), undefined, { to: "" }), "ack")[0]
  );
  assertEquals(greetings.map(({ cookie }) => cookie), ["", ""]);
  assertNotEquals(greetings[0].message.cookie, greetings[1].message.cookie);
});

Deno.test("a deferred vote does not reach the process that has replaced its candidate", () => {
  const solo = voter();
  const [second, third] = solo.puppets;
  assertEquals([solo.claim(second, claimOf(10)), solo.claim(third, claimOf(11))], ["granted", "held"]);
  solo.puppets[1] = puppetOf(3, { boot: bootOf(33), incarnation: 2 });
  solo.introduce(solo.puppets[1]);
  const votes = messages(solo.release(second, 10), "ack").filter(({ message }) => message.answer !== undefined);
  assertEquals(votes.map(({ address, cookie }) => [address, cookie]), [[third.address, ""]]);
});

Deno.test("a member that its peers have dropped stays outgoing when it gets its own list again", () => {
  const solo = voter();
  Object.assign(solo.state.membership.listing, { listedBy: "voters", isDelisted: true });
  solo.input({ kind: "peers", addresses: [2, 3].map(addressOf), clusterSize: 3 });
  assertEquals(solo.state.context.voters.role, "outgoing");
});

Deno.test("a dropped voter whose process is replaced counts for a timeout after it last said that it votes", () => {
  const solo = voter();
  dropSecond(solo);
  solo.puppets[0] = puppetOf(2, { boot: bootOf(22), incarnation: 2, voting: false });
  solo.introduce(solo.puppets[0]);
  solo.advance(TIMEOUT - 1);
  assertEquals(sizesOf(solo.state).all, 4);
  solo.advance(TIMEOUT);
  assertEquals(sizesOf(solo.state).all, 3);
});

Deno.test("a dropped voter whose leave is only rumored counts for a timeout, because its votes may be in force", () => {
  const solo = voter({}, { voting: false });
  removeSecondByRumor(solo);
  dropSecond(solo);
  solo.advance(TIMEOUT - INTERVAL);
  assertEquals(sizesOf(solo.state).all, 4);
  solo.advance(3 * INTERVAL);
  assertEquals(sizesOf(solo.state).all, 3);
});

Deno.test("a dropped voter that abstains counts until it is idle too, because it may be finishing a lead", () => {
  const solo = voter({}, { voting: false, idle: false });
  dropSecond(solo);
  solo.advance(3 * TIMEOUT);
  assertEquals(sizesOf(solo.state).all, 4);
  solo.puppets[0].idle = true;
  solo.advance(2 * TIMEOUT);
  assertEquals(sizesOf(solo.state).all, 3);
});
