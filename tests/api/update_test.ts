import { assert, assertEquals, assertThrows } from "@std/assert";
import { ClosedError, Democracy, type MemberInfo, type UpdateOptions } from "../../mod.ts";
import { agreed, quiet, STEADY, withCluster } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";

/** One candidate, so that no split vote has to wait for that lease. */
const steady = (index: number) => ({ ...STEADY, isolation: "none", eligible: index === 0 });
const ALONE = { ...STEADY, isolation: "none", source: "127.0.0.1:0", peers: [], id: "self", logger: quiet };

Deno.test("update: a wrong option throws, and nothing changes", async () => {
  await using member = new Democracy({ ...ALONE, weight: 1, maxPacketSize: 800 });
  const cycle: Record<string, unknown> = {};
  cycle.self = cycle;
  const cases: [object, typeof TypeError, string][] = [
    [{ weight: NaN }, RangeError, 'Cannot update: "weight" must be a finite number'],
    [{ eligible: "no" }, TypeError, '"eligible" must be true or false'],
    [{ metadata: { a: "x".repeat(505) } }, RangeError, "at most 512 bytes as JSON, got 513"],
    [{ metadata: { a: "x".repeat(504) } }, RangeError, '"maxPacketSize" must be at least'],
    [{ metadata: [] }, TypeError, "a plain object"],
    [{ metadata: { since: new Date() } }, TypeError, '"metadata.since" must be'],
    [{ metadata: JSON.parse(`{"a":${"[".repeat(20_000)}${"]".repeat(20_000)}}`) }, RangeError, "at most 512 bytes"],
    [{ metadata: cycle }, TypeError, "free of cycles"],
    [{ secret: [null] }, RangeError, "at least one secret"],
    [{ timeout: 5 }, TypeError, 'Cannot update "timeout"'],
  ];
  for (const [options, type, text] of cases) {
    assertThrows(() => member.update({ weight: 2, ...options } as UpdateOptions), type, text);
  }
  assertEquals(member.nodes().self?.weight, 1);
  await member.close();
  assertThrows(() => member.update({ weight: 2 }), ClosedError);
});

Deno.test("update: it works before the member is ready", async () => {
  await using member = new Democracy({ ...ALONE, eligible: false });
  await member.update({ eligible: true, metadata: { early: true } });
  await until("the member leads", () => member.isLeader());
  assertEquals(member.leader()?.metadata, { early: true });
});

Deno.test("metadata: events, nodes() and leaders show it, and follow its changes", async () => {
  const added: MemberInfo[] = [];
  const onMember = (member: Democracy): void => void member.on("added", (peer) => added.push(peer));
  await withCluster((index) => ({ ...steady(index), metadata: { of: `m${index}` } }), async (members) => {
    const leader = await agreed(members);
    assertEquals(added.map(({ metadata }) => metadata?.of), added.map(({ id }) => id), "metadata in `added`");
    leader.election("job");
    await until(
      "all know who leads the job",
      () => members.every((member) => member.elections().job?.id === leader.id),
    );
    const told = new Map<Democracy, MemberInfo>();
    for (const member of members) member.on("updated", (info) => info.id === leader.id && told.set(member, info));
    for (const metadata of [{ of: "another" }, undefined]) {
      await leader.update({ metadata: metadata ?? null });
      await until("all emit `updated`", () => members.every((each) => told.get(each)?.metadata?.of === metadata?.of));
      for (const member of members) {
        const views = [member.leader(), member.nodes()[leader.id], member.elections().job];
        assertEquals(views.map((view) => view!.metadata), [metadata, metadata, metadata], `at ${member.id}`);
      }
    }
  }, { onMember });
});

Deno.test("update: an ineligible member hands over at once, and its shards only after they have stopped", async () => {
  await withCluster(steady, async (members) => {
    const leader = await agreed(members);
    // A follower that has missed the leader's idle time stays in quarantine, and cannot take over.
    const isVotingFollower = (member) => member !== leader && member.isReady();
    await until("a follower votes", () => members.some(isVotingFollower));
    const other = members.find(isVotingFollower)!;
    await other.update({ eligible: true });
    const log: string[] = [];
    const stopped = Promise.withResolvers<void>();
    try {
      const shards = leader.spread(["shard"], {
        start: () => log.push("first starts"),
        stop: () => stopped.promise.then(() => log.push("first stops")),
      });
      await until("the shard runs, and the other knows", () => log.length === 1 && !!other.elections().shard);
      other.spread(["shard"], { start: () => log.push("second starts") });
      const updated = leader.update({ eligible: false });
      assert(!leader.isLeader(), "isLeader() is false when update() returns");
      await until("the other leads", () => other.isLeader() && other.nodes()[leader.id]?.eligible === false);
      assertEquals(shards.owned(), ["shard"], "the first member's leads while `stop` runs");
      stopped.resolve();
      await updated;
      assertEquals(shards.owned(), [], "the member should own no shard after update() resolves");
      await until("the shard runs again", () => log.length === 3);
      assertEquals(log, ["first starts", "first stops", "second starts"]);
    } finally {
      stopped.resolve();
    }
  }, { count: 2 });
});

Deno.test("update: a first secret, and then another, roll out under the same lead", async () => {
  await withCluster(steady, async (members) => {
    const leader = await agreed(members);
    const { token } = leader;
    const steps = [[null, "one"], ["one", null], ["one"], ["one", "two"], ["two", "one"], ["two"]];
    for (const [step, secret] of steps.entries()) {
      for (const member of members) {
        await member.update({ secret, metadata: { step } });
        const isHeard = (by: Democracy): boolean => by.nodes()[member.id]?.metadata?.step === step;
        await until(`all hear ${member.id} with ${secret}`, () => members.every(isHeard));
      }
    }
    assertEquals(leader.token, token);
    const other = members.find((member) => member !== leader)!;
    await other.update({ secret: "one" });
    await until("the leader refuses the removed secret", () => leader.stats().dropped["bad-seal"] > 0);
  }, { count: 2 });
});
