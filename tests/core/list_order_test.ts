/** Tests that a member learns each election's leader although election list pages are lost, duplicated or reordered. */

import { assertEquals } from "@std/assert";
import { leaderOf } from "../../src/core/step.ts";
import type { MemberConfig } from "../../src/core/input.ts";
import { messages, puppetOf, Solo, TIMEOUT } from "./harness.ts";

function listener(config: Partial<MemberConfig> = { eligible: false }) {
  const peer = puppetOf(2, { weight: 9 });
  const solo = new Solo([peer], config);
  solo.introduce(peer);
  /** The peer says that it leads an election in that term. */
  const tell = (since: number, through: number, election: string, term: number) =>
    solo.packet(peer, { kind: "list", since, through, key: peer.id, entries: [{ election, stands: true, term }] });
  const tokens = (...elections: string[]) => elections.map((name) => leaderOf(solo.state, name)?.token);
  return { solo, tell, tokens };
}

Deno.test("an early page waits, and the member asks for the missing one", () => {
  const { tell, tokens } = listener();
  assertEquals(messages(tell(1, 2, "b", 20), "list-request").map(({ message }) => message.known), [0]);
  assertEquals(tokens("a", "b"), [undefined, undefined]);
  tell(0, 1, "a", 10);
  assertEquals(tokens("a", "b"), [10, 20]);
});

Deno.test("a repeated page does not undo a newer one", () => {
  const { tell, tokens } = listener();
  tell(0, 1, "a", 10);
  tell(1, 2, "a", 20);
  tell(0, 1, "a", 10);
  assertEquals(tokens("a"), [20]);
});

Deno.test("an election list from version 0 replaces all earlier entries", () => {
  const { tell, tokens } = listener();
  tell(0, 1, "a", 10);
  tell(0, 5, "b", 20);
  assertEquals(tokens("a", "b"), [undefined, 20]);
});

Deno.test("an entry with a term from the far future is dropped", () => {
  const { solo, tell, tokens } = listener();
  tell(0, 1, "a", 2 * solo.wall);
  assertEquals(tokens("a"), [undefined]);
});

Deno.test(`with quorum "none", a leader gives way when the election list of a heavier leader arrives`, () => {
  const { solo, tell } = listener({ quorum: "none" });
  solo.input({ kind: "enter", election: "a", byWeight: true, rebalances: false });
  solo.advance(TIMEOUT);
  assertEquals(leaderOf(solo.state, "a")?.id, "m1");
  tell(0, 1, "a", 10);
  assertEquals(leaderOf(solo.state, "a")?.id, "m2");
});

Deno.test("a member announces a change of its election list without being asked", () => {
  const { solo } = listener({});
  solo.input({ kind: "enter", election: "a", byWeight: true, rebalances: false });
  solo.advance(TIMEOUT);
  assertEquals(messages(solo.log, "list")[0]?.message.entries[0]?.election, "a");
});
