/** What `democracy members` concludes from answers that were given at different times. */

import { assertEquals } from "@std/assert";
import { answerOf } from "../../../src/cli/members/answer.ts";
import { ElectionPages } from "../../../src/cli/members/paged_lists.ts";
import { newStatus } from "../../../src/core/message/blank.ts";
import { addressOf } from "./surveyed_cluster.ts";

const entry = (election, term) => ({ election, stands: true, term });

/** The word of a member that leads the default election and "invoices" in `term`, unless that is 0. */
function wordOf(index, term, boot = `boot-${index}`) {
  const elections = new ElectionPages(1);
  elections.take({ since: 0, through: 1, entries: [entry("invoices", term)] });
  const leading = term === 0 ? undefined : { term, remaining: 500 };
  const status = { ...newStatus(), id: `m${index}`, address: addressOf(index), leading };
  return { boot, status, round: 0, hasWitness: true, elections };
}

/** `words` has the word of the member at each address, or undefined for a silent one. */
function answerFor(words, reading = { state: "missing" }) {
  const members = new Map(words.map((word, index) => [addressOf(index), { id: word?.status.id, word }]));
  const location = { cluster: "app", hasWitness: true, reading, isListed: false };
  return answerOf(location, { members, hasAllPeers: true }, { wantsAll: true, isMinted: false });
}

Deno.test("in a hand-over, the member with the later term is the leader", () => {
  for (const [terms, id] of [[[7, 8], "m1"], [[8, 7], "m0"]]) {
    const { leader, elections: [named] } = answerFor(terms.map((term, index) => wordOf(index, term)));
    assertEquals([leader.id, leader.token, named.leader.id, named.leader.token], [id, 8, id, 8]);
  }
});

Deno.test("a process that has restarted at a voter's address is no voter", () => {
  const voters = [0, 1, 2].map((index) => ({ address: addressOf(index), boot: `boot-${index}` }));
  const reading = { state: "read", record: { sets: [{ voters }], ended: [] } };
  const { members } = answerFor([wordOf(0, 0), wordOf(1, 0, "another boot"), undefined], reading);
  assertEquals(members.map(({ voter }) => voter), [true, false, true]);
});

Deno.test("a list that a member sends again from its start replaces what has arrived", () => {
  const pages = new ElectionPages(3);
  pages.take({ since: 0, through: 1, entries: [entry("left since", 5)] });
  pages.take({ since: 0, through: 2, entries: [entry("first", 6)] });
  pages.take({ since: 2, through: 3, entries: [entry("second", 0)] });
  assertEquals([[...pages.entries.keys()], pages.isComplete], [["first", "second"], true]);
});
