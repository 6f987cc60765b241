/** Who leads while members of the last release, which show no stakes, run beside today's. In virtual time. */

import { assert, assertEquals } from "@std/assert";
import { LAST_RELEASE } from "../../../scripts/release/releases.ts";
import { clusterOf, MODULES, today } from "../../protocol/virtual_cluster.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";

const lack = await whyNoHistory();
const release = lack ? undefined : await loadRelease(LAST_RELEASE.commit, ...MODULES);
const test = (name, run) => Deno.test(skipIf(lack, name), run);
const nothing = () => {};
const leaderOf = ({ members }) => members.findIndex((member) => member.isLeader());

for (const order of [[0, 1, 2], [2, 1, 0], [1, 2, 0]]) {
  test(`the work of two workers beside a web process runs on through an upgrade and back, in the order ${order}`, async () => {
    await using cluster = clusterOf(release, release, release);
    const working = new Set();
    const program = (index) => {
      const member = cluster.members[index];
      const work = (
        { signal },
      ) => (working.add(signal), signal.addEventListener("abort", () => working.delete(signal)));
      if (index < 2) { for (const election of [member, member.election("feed")]) void election.whileLeading(work); }
    };
    order.forEach(program);
    await cluster.advance(5000);
    for (const code of [today, release]) {
      for (const index of order) {
        await Promise.all([cluster.members[index].close(), cluster.advance(200)]);
        assertEquals(working.size, 2, `after member ${index} has closed`);
        cluster.join(code, index);
        program(index);
        await cluster.advance(5000);
        assertEquals(working.size, 2, `after member ${index} has joined`);
        assertEquals(cluster.members.map((member) => member.stats().dropped.malformed), [0, 0, 0]);
      }
    }
  });
}

test("the lead reaches today's worker after the last release has handed it to a member that yields", async () => {
  await using cluster = clusterOf(release, today, today);
  void cluster.members[2].whileLeading(nothing);
  await cluster.advance(5000);
  await Promise.all([cluster.members[0].resign(), cluster.advance(1500)]);
  assertEquals(leaderOf(cluster), 2);
});

test("today's worker can hand over to a member of the last release", async () => {
  await using cluster = clusterOf(today, today, release);
  void cluster.members[0].whileLeading(nothing);
  await cluster.advance(5000);
  await Promise.all([cluster.members[0].resign({ to: cluster.members[2].id }), cluster.advance(5000)]);
  assertEquals(leaderOf(cluster), 2);
});

test("a member of today whose work keeps failing is held down beside the last release", async () => {
  const failuresBeside = async (code) => {
    await using cluster = clusterOf(today, code, code);
    const names = ["a", "b", "c", "d", "e", "f"];
    let [broken, failures] = [undefined, 0];
    const work = (name, index) => async () => {
      if (index > 0 || (broken ??= name) !== name) return;
      await cluster.failAfter(10_000).finally(() => failures++);
    };
    for (const [index, member] of cluster.members.entries()) {
      for (const name of names) void member.election(name).whileLeading(work(name, index));
    }
    await cluster.advance(120_000);
    return failures;
  };
  assertEquals([await failuresBeside(release), await failuresBeside(today)], [3, 3]);
});

// The programs that the changelog names. Each returns whether it has got what it wants.
const HARMED = {
  async "a leader that works in a handler of elected"({ members: [first, , last], advance }, hasTakenStep) {
    if (hasTakenStep) void first.whileLeading(nothing);
    await advance(3000);
    void last.whileLeading(nothing);
    await advance(5000);
    return first.isLeader();
  },
  async "a migration before the loop"({ members: [first, ...others], advance, clock }, hasTakenStep) {
    await advance(3000);
    const migrate = () => new Promise((resolve) => clock.after(5000, () => resolve(first.isLeader())));
    const migrated = first.isLeader() && (hasTakenStep ? first.lead(migrate) : migrate());
    for (const other of others) void other.whileLeading(nothing);
    await advance(6000);
    return migrated;
  },
  async "a standby that awaits the lead"({ members: [first, standby, last], advance }, hasTakenStep) {
    for (const worker of [first, last]) void worker.whileLeading(nothing);
    await advance(3000);
    const elected = hasTakenStep ? standby.lead(nothing) : new Promise((resolve) => standby.once("elected", resolve));
    void elected.then(() => standby.whileLeading(nothing)).catch(nothing);
    await advance(1000);
    await Promise.all([first.resign(), advance(5000)]);
    return standby.isLeader();
  },
};
for (const [name, program] of Object.entries(HARMED)) {
  test(`${name} needs its upgrade step, which the last release takes too`, async () => {
    const run = async (code, hasTakenStep) => {
      await using cluster = clusterOf(code, code, code);
      return await program(cluster, hasTakenStep);
    };
    assert(await run(release, false) && await run(release, true));
    assertEquals([await run(today, false), await run(today, true)], [false, true]);
  });
}
