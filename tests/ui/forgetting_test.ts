/** Tests which members and elections the page and its server forget, and that they keep what is current. */

import { assertEquals } from "@std/assert";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { Chronicle } from "../../src/ui/chronicle.ts";
import { MemberPage } from "../../src/ui/member_page.ts";
import { choose } from "../../src/ui/page/elections.ts";
import { MAX_ENDED } from "../../src/ui/page/pruner.ts";
import { quiet } from "../../support/harness/members.ts";
import { storyFrom, traceOf } from "./stories.ts";

const HEADING = { title: "", detail: "", timeout: 1000, exclusive: true, observer: null };
const range = (length) => Array.from({ length }, (_, index) => index);
const phase = (id, value) => ({ kind: "phase", at: 1, id, phase: value });

/** The two ways in which changes reach a page. Each returns the page's trace. */
const VIEWERS = {
  "a page that stays open": (changes) => traceOf({ heading: HEADING, changes }),
  "a page that is opened later"(changes) {
    const chronicle = new Chronicle(HEADING, () => 2, 10);
    chronicle.tell(changes);
    chronicle.close();
    return traceOf(chronicle.story());
  },
};

for (const [viewer, traceAfter] of Object.entries(VIEWERS)) {
  for (const present of [0, 300]) {
    Deno.test(`${viewer} knows a steady leader beside ${present} members, after 1000 have come and gone`, () => {
      const trace = traceAfter([
        phase("leader", "up"),
        { kind: "lead", at: 1, id: "leader", token: 7, from: 1, until: null },
        ...range(present).map((index) => phase(`present-${index}`, "up")),
        ...range(1000).flatMap((index) => [phase(`job-${index}`, "up"), phase(`job-${index}`, "gone")]),
      ]);
      const { leader, members } = trace.sceneAt(60_000);
      assertEquals([leader?.track.id, members.length], ["leader", 1 + present]);
      assertEquals(trace.tracks.size, 1 + present + MAX_ENDED.members);
    });
  }

  Deno.test(`${viewer} knows a steady election after 11,000 have ended, and counts none of those as leaderless`, () => {
    const election = (id, facts) => ({ kind: "election", at: 1, id, leader: null, token: null, ...facts });
    const { elections } = traceAfter([
      election("steady", { leader: "a", token: 7 }),
      election("vacant"),
      ...range(11_000).map((index) => election(`ended-${index}`, { isIdle: true })),
    ]);
    assertEquals(elections.size, 2 + MAX_ENDED.elections);
    assertEquals(choose(elections.values(), "", false).shares, [["", 1], ["a", 1]]);
  });
}

Deno.test("a member's page forgets the names of elections that have ended, and reports each end once", async () => {
  await using democracy = new FakeDemocracy({ logger: quiet });
  await democracy.addPeer("peer");
  const realNow = Date.now;
  let now = 0;
  Date.now = () => now;
  const page = new MemberPage({ democracy, cluster: "test", timeout: 1000 });
  const look = async (names, token) => {
    now += 1000;
    democracy.elections = () => Object.fromEntries(names.map((name) => [name, { id: "peer", token }]));
    return (await storyFrom(page.changes("visitor"))).changes.filter(({ kind }) => kind === "election");
  };
  const names = range(MAX_ENDED.elections + 1).map((index) => `import-${index}`);
  try {
    await look(names, 1);
    await look(names.slice(0, 1), 1);
    // The first name ends last, so the second is forgotten while the page walks through the names.
    assertEquals((await look([], 1)).at(-1).id, "import-0");
    // The page dates a peer's lead only if it remembers the lead before.
    const leads = (await look(["import-1", "import-2"], 2)).slice(-2);
    assertEquals(leads.map(({ id, isUndated }) => [id, isUndated]), [["import-1", true], ["import-2", undefined]]);
  } finally {
    page.stop();
    Date.now = realNow;
  }
});
