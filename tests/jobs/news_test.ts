/** What the jobs of a member tell its peers and hear from them, on a stub of the member. */

import { assertEquals } from "@std/assert";
import { JobNews } from "../../src/jobs/member/news.ts";
import { MAX_CLOCK_LEAD } from "../../src/jobs/member/peer_clocks.ts";
import { staggerOf } from "../../src/jobs/schedules/stagger.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";

/** The member "m", with one peer. Its jobs' commands are not watched. */
function member() {
  const [clock, sent, over] = [new VirtualClock(1), [], new AbortController().signal];
  let hear;
  const publish = (value) => sent.push(value);
  const subscribe = (listener) => hear = listener;
  const host = { clock, over, settings: { id: "m" }, roster: { size: 2 }, log() {}, publish, subscribe };
  const news = Object.assign(new JobNews(host), { watch() {} });
  /** Follows a schedule, whose `seen` lists the records that it hears and its wakings. */
  const follow = (name, leader, witness = "store") => {
    const seen = [];
    const store = { known: {}, hear: (text, token) => (seen.push([text, token]), text !== "old") };
    const enter = () => ({ leader: () => ({ token: 7 }) });
    const wake = () => seen.push("woken");
    const job = { name, seen, store, signal: over, client: { witness }, leader: () => leader, enter, wake };
    news.follow(job, 1000);
    return Object.assign(job, { write: (text) => (store.known.text = text, job.onStored()) });
  };
  /** Lets `ms` pass, and returns the messages since the last call. */
  const after = (ms = 0) => clock.run(ms, () => false).then(() => sent.splice(0));
  const answer = (from, behind = 0) => hear({ clock: { time: clock.wall() - behind } }, from);
  return { host, news, clocks: news.clocks, hear, follow, after, answer };
}

Deno.test("clocks agree unless this member's is too far ahead, and only a peer that was asked counts", () => {
  const { clocks, answer } = member();
  const agrees = (behind) => {
    assertEquals(clocks.agreesWith(`peer ${behind}`), false);
    answer(`peer ${behind}`, behind);
    return clocks.agreesWith(`peer ${behind}`);
  };
  assertEquals([-60_000, 0, MAX_CLOCK_LEAD, MAX_CLOCK_LEAD + 1].map(agrees), [true, true, true, false]);
  answer("unasked");
  assertEquals(clocks.agreesWith("unasked"), false);
});

Deno.test("a peer is asked for its time once a second, and its answer holds for a minute", async () => {
  const { clocks, after, answer } = member();
  const askAfter = async (ms) => (await after(ms), [clocks.agreesWith("p"), await after()]);
  const asked = [false, [{ clock: { of: "p" } }]];
  assertEquals([await askAfter(0), await askAfter(999), await askAfter(1)], [asked, [false, []], asked]);
  answer("p");
  assertEquals([await askAfter(59_999), await askAfter(1)], [[true, []], asked]);
});

Deno.test("a member tells its time only if it is the one that is asked", async () => {
  const { host, hear, after } = member();
  for (const value of [{ clock: { of: "other" } }, null, { clock: { of: "m" } }]) hear(value, "p");
  assertEquals(await after(), [{ clock: { time: host.clock.wall() } }]);
});

Deno.test("the first answer that agrees wakes the schedules that its sender leads", () => {
  const { clocks, follow, answer } = member();
  const jobs = [follow("a", "p"), follow("b", "q")];
  clocks.agreesWith("p");
  const woken = [MAX_CLOCK_LEAD + 1, 0, 0].map((behind) => {
    answer("p", behind);
    return jobs.map(({ seen }) => seen.splice(0).length);
  });
  assertEquals(woken, [[0, 0], [1, 0], [0, 0]]);
});

Deno.test("the latest records are sent together, in messages of a limited size, and never to nobody", async () => {
  const { host, follow, after } = member();
  const [a, b, c] = ["a", "b", "c"].map((name) => follow(name, "m"));
  const long = "x".repeat(4000);
  for (const [job, text] of [[a, "claim"], [a, long], [b, "1"], [c, "2"]]) job.write(text);
  assertEquals([await after(299), await after(1)], [[], [{ records: [["a", long], ["b", "1"]] }]]);
  assertEquals([await after(24), await after(1)], [[], [{ records: [["c", "2"]] }]]);
  host.roster.size = 1;
  a.write("alone");
  assertEquals(await after(1000), []);
});

Deno.test("a record is taken only from the leader of a schedule that is idle here, and wakes it if it is new", () => {
  const { hear, follow } = member();
  const jobs = [follow("idle", "p"), follow("other", "q"), follow("running", "p"), follow("ended", "p")];
  jobs[2].current = {};
  jobs[3].onEnd();
  for (const text of ["old", "new", 5]) {
    hear({ records: [["unknown", text], ...jobs.map(({ name }) => [name, text])] }, "p");
  }
  assertEquals(jobs.map(({ seen }) => seen), [[["old", 7], ["new", 7], "woken"], [], [], []]);
});

Deno.test("a command is announced at once, and twice more", async () => {
  const { news, after } = member();
  news.announce(4);
  const told = [{ commands: { version: 4 } }];
  const sent = [];
  for (const ms of [0, 199, 1, 299, 1, 5000]) sent.push(await after(ms));
  assertEquals(sent, [told, [], told, [], told, []]);
});

Deno.test("where writes conflict, the leaders of a store's schedules claim in the order of their ids", () => {
  const delayAmong = (leaders, writesConflict = true) => {
    const { host, news, follow } = member();
    leaders.forEach((leader, n) => follow(`job ${n}`, leader));
    follow("elsewhere", "A", "another store");
    return staggerOf({ host, client: { witness: "store", traits: { writesConflict } }, shared: { news } });
  };
  assertEquals([delayAmong([]), delayAmong(["z", "a", "b", "a", undefined]), delayAmong(["a"], false)], [0, 100, 0]);
  assertEquals(delayAmong([..."abcdefghijklnopqrst"]), 12 * 500 / 20);
});
