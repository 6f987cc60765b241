/** Tests that work on thousands of elections is batched and paced. */

import { assert, assertEquals, assertLess } from "@std/assert";
import { SendWindow, WINDOW } from "../../src/core/election/window.ts";
import { INTERVAL, messages, ofKind, puppetOf, Solo, TIMEOUT } from "./harness.ts";

function entered(count: number, peerList = 0, others = []) {
  const peer = puppetOf(2, { grants: true, eligible: false });
  const solo = new Solo([peer, ...others]);
  for (const each of solo.puppets) solo.introduce(each);
  solo.advance(2 * TIMEOUT);
  peer.list = peerList;
  solo.ping(peer);
  const batch = (event) =>
    solo.input({ kind: "batch", events: Array.from({ length: count }, (_, n) => ({ ...event, election: `e${n}` })) });
  const effects = batch({ kind: "enter", byWeight: false, rebalances: true });
  const grant = (effects) =>
    messages(effects, "claims").flatMap(({ message: { request: { sequence, claims } } }) => {
      const votes = claims.map(({ election, term }) => ({ election, term, refusal: undefined, limit: 0 }));
      return solo.packet(peer, { kind: "votes", answer: { sequence, epoch: peer.epoch, votes } });
    });
  return { solo, peer, batch, grant, effects };
}

Deno.test("a batch of commands shares its datagrams", () => {
  const { batch, grant, effects } = entered(100);
  assertLess(messages(effects, "claims").length, 10);
  grant(effects);
  const resigned = batch({ kind: "resign" });
  assertEquals(ofKind(resigned, "resigned").length, 100);
  assertLess(messages(resigned, "release").length, 10);
});

Deno.test("among thousands of vacancies, answers share the next pass", () => {
  const { solo, grant, effects } = entered(2000);
  assertEquals(messages(grant(effects), "claims").length, 0);
  assert(messages(solo.advance(INTERVAL / 5), "claims").length > 0);
});

function claimsTo({ address }, effects) {
  return messages(effects, "claims").flatMap((each) => each.address === address ? each.message.request.claims : [])
    .length;
}

Deno.test("a voter that leaves its claims unanswered gets one window of them, and delays no other", () => {
  const slow = puppetOf(3, { eligible: false });
  const { solo, peer, grant, effects } = entered(900, 0, [slow]);
  assertEquals(solo.state.election.named.candidates, WINDOW.initial);
  const toPeer = (all) => all.filter(({ address }) => address === peer.address);
  for (let next = effects; claimsTo(peer, next) > 0;) next = grant(toPeer(next));
  assertEquals([claimsTo(peer, solo.log), claimsTo(slow, solo.log)], [900, WINDOW.initial]);
});

Deno.test("prompt answers double the window, and the late answers to one burst halve it", () => {
  for (const [delay, size] of [[0, 2 * WINDOW.initial], [INTERVAL / 2, WINDOW.initial / 2]]) {
    const { solo, peer, grant, effects } = entered(900);
    peer.answers = false;
    solo.advance(delay);
    grant(effects);
    assertEquals([...solo.state.election.windows.values()].map(({ size }) => size), [size]);
  }
});

Deno.test("the smallest window adapts to a longer route, but never takes late answers for one", () => {
  for (const [trip, grows] of [[INTERVAL, true], [INTERVAL + 1, false]]) {
    const context = { now: 0, config: { interval: INTERVAL, timeout: 5 * INTERVAL } };
    const window = new SendWindow({ context }, { fastestTrip: 2, lateAckAt: -Infinity });
    window.shrink();
    for (let answers = 0; answers < 100; answers++) {
      const flight = { kind: "release", sentAt: context.now, message: { terms: [{}] } };
      window.add(flight);
      context.now += trip;
      window.acknowledge(flight);
    }
    assertEquals(window.size > WINDOW.least, grows, `round trips of ${trip} ms`);
  }
});

Deno.test("claims are sent again once a later request is answered, and not before", () => {
  for (const [answers, isRepeated] of [[true, true], [false, false]]) {
    const { solo, peer } = entered(10);
    peer.answers = answers;
    assertEquals(claimsTo(peer, solo.advance(INTERVAL)) > 0, isRepeated);
  }
});

Deno.test("a long election list is not requested again while it may be on its way", () => {
  const { solo, peer } = entered(0, 5000);
  const asksAfter = (ms) => messages([...solo.advance(ms), ...solo.ping(peer)], "list-request").length;
  assertEquals([asksAfter(2 * INTERVAL), asksAfter(INTERVAL)], [0, 1]);
  for (let since = 0; since < 20; since++) {
    solo.packet(peer, { kind: "list", since, through: since + 1, key: peer.id, entries: [] });
    assertEquals(asksAfter(INTERVAL / 4), 0);
  }
  assertEquals(asksAfter(INTERVAL / 2), 1);
});

Deno.test("a member waits for a newcomer's long list before it fills thousands of vacancies, but not forever", () => {
  const { solo } = entered(1001, 5000);
  assertEquals(messages(solo.advance(24 * INTERVAL), "claims").length, 0);
  assert(messages(solo.advance(2 * INTERVAL), "claims").length > 0);
});

Deno.test("a few vacancies do not wait for a long list", () => {
  const { solo } = entered(10, 5000);
  assert(messages(solo.advance(4 * INTERVAL), "claims").length > 0);
});

Deno.test("among thousands of vacancies, a member does not wait for a live voter that cannot hear it", () => {
  const deaf = puppetOf(3, { eligible: false });
  const { solo, peer, grant, effects } = entered(2000, 0, [deaf]);
  Object.defineProperty(solo.state.membership.peers.get(deaf.address), "lastHeardBy", {
    get: () => -Infinity,
    set() {},
  });
  grant(effects);
  assert(messages(solo.advance(INTERVAL), "claims").some(({ address }) => address === peer.address));
});
