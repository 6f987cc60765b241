/** Tests what a member's page says of the time in which nobody watched, or in which the member was frozen. */

import { assertEquals, assertMatch } from "@std/assert";
import type { WitnessInfo } from "../../src/ipc/quorum.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { MemberPage } from "../../src/ui/member_page.ts";
import { beliefSpans } from "../../src/ui/page/layout.ts";
import { headlineOf } from "../../src/ui/page/words.ts";
import { quiet } from "../../support/harness/members.ts";
import { storyFrom, traceOf } from "./stories.ts";

/** A member and its page, on a wall clock that only the test moves. */
class MemberWithPage {
  readonly member = new FakeDemocracy({ timeout: 1000, logger: quiet });
  readonly page: MemberPage;
  readonly #realNow = Date.now;
  #now = 0;
  #onRead = (): void => {};

  constructor() {
    Date.now = () => this.#now;
    const quorum = this.member.quorum.bind(this.member);
    this.member.quorum = () => {
      this.#onRead();
      return quorum();
    };
    this.page = new MemberPage({ democracy: this.member, cluster: "test", timeout: 1000 });
  }

  /** Lets 3 s pass, in which the page's timer fires. */
  async idle(): Promise<void> {
    const keepAlive = setTimeout(() => {}, 30_000);
    for (const step of [1500, 1500]) {
      this.#now += step;
      await new Promise<void>((resolve) => this.#onRead = resolve);
    }
    clearTimeout(keepAlive);
  }

  jump(ms: number): void {
    this.#now += ms;
  }

  async visit() {
    const story = await storyFrom(this.page.changes("visitor"));
    const [trace, now] = [traceOf(story), story.now];
    const { title, detail } = headlineOf(trace.sceneAt(now), "simulated");
    return { trace, headline: `${title} ${detail}`, led: beliefSpans(trace.tracks.get("self")!, now) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.page.stop();
    Date.now = this.#realNow;
    await this.member.close();
  }
}

Deno.test("a lead that nobody watched has its whole length, and so has the outage after it", async () => {
  await using stage = new MemberWithPage();
  await stage.member.elect();
  await stage.idle();
  await stage.member.lose();
  stage.jump(700);
  const { led, headline } = await stage.visit();
  assertEquals([led, headline], [[{ from: 0, to: 3000 }], "Nobody leads for 700 ms"]);
});

Deno.test("a freeze counts as a lead if the lead outlasts it, and otherwise as neither lead nor outage", async () => {
  await using stage = new MemberWithPage();
  await stage.member.elect();
  stage.jump(5000);
  assertEquals((await stage.visit()).led, [{ from: 0, to: 5000 }]);
  stage.jump(30_000);
  await stage.member.lose({ reason: "lease-expired" });
  stage.jump(700);
  const { led, headline, trace } = await stage.visit();
  assertEquals([led, headline], [[{ from: 0, to: 5000 }], "Nobody leads for at least 700 ms"]);
  assertEquals(trace.sceneAt(20_000).members[0]?.phase, "blocked");
  await stage.member.addPeer("b");
  const lines = (await stage.visit()).trace.notes.map(({ text }) => text);
  assertEquals([lines.find((line) => line.startsWith("resigned")), lines.at(-1)], [
    "resigned: lease-expired (learned on waking)",
    "is reachable",
  ]);
});

Deno.test("after the clock steps back, the page's time moves on and the witness's times agree with it", async () => {
  await using stage = new MemberWithPage();
  await stage.member.elect();
  stage.jump(-60_000);
  await stage.visit();
  const quorum = stage.member.quorum();
  const witness = { isAway: false, error: null, lastContact: Date.now(), lastsUntil: Date.now() + 5000 } as WitnessInfo;
  stage.member.quorum = () => ({ ...quorum, witness });
  stage.jump(700);
  const { led, trace } = await stage.visit();
  assertEquals([led, trace.witness?.lastContact, trace.witness?.lastsUntil], [[{ from: 0, to: 700 }], 0, 5000]);
});

Deno.test("a peer's lead has a date only if the member saw it begin", async () => {
  await using stage = new MemberWithPage();
  for (const id of ["b", "c"]) await stage.member.addPeer(id);
  await stage.member.elect({ id: "b" });
  stage.jump(700);
  assertMatch((await stage.visit()).headline, /^b leads for at least 700 ms/u);
  stage.jump(700);
  await stage.member.elect({ id: "c" });
  assertMatch((await stage.visit()).headline, /^c leads since 1.400 s/u);
  stage.jump(-500);
  assertMatch((await stage.visit()).headline, /^c leads/u);
  await stage.member.addPeer("d");
  await stage.member.elect({ id: "d" });
  assertMatch((await stage.visit()).headline, /^d leads for at least/u);
});

Deno.test("an election is not dated by the visit", async () => {
  await using stage = new MemberWithPage();
  stage.member.election("orders");
  stage.jump(700);
  await stage.member.elect({ election: "orders" });
  await stage.idle();
  const { leader, at, isUndated } = (await stage.visit()).trace.elections.get("orders")!;
  assertEquals([leader, at, isUndated], ["self", 0, true]);
});

Deno.test("an open page hears from a member at which nothing changes", async () => {
  await using stage = new MemberWithPage();
  await stage.member.ready;
  const reader = stage.page.changes("visitor").body!.getReader();
  await reader.read();
  await stage.idle();
  const { value } = await reader.read();
  assertEquals(new TextDecoder().decode(value), 'event: news\ndata: {"changes":[],"now":3000}\n\n');
});
