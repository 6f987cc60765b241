/** Tests named elections and shards with real members on loopback. */

import { assert, assertEquals, assertRejects, assertStrictEquals, assertThrows } from "@std/assert";
import { ClosedError, type Democracy, type Fencing, type Shard, type Spread } from "../../../mod.ts";
import { EAGER, QUICK, STEADY, withCluster } from "../../../support/harness/members.ts";
import { sleep, until } from "../../../support/harness/waiting.ts";

const NAMES = Array.from({ length: 12 }, (_, index) => `shard-${index}`);

/** Returns the leaders of an election, according to the members' own views. */
function leadersOf(members: readonly Democracy[], name: string): Democracy[] {
  return members.filter((member) => member.election(name).isLeader());
}

function allLed(members: readonly Democracy[], names: readonly string[] = NAMES): boolean {
  return names.every((name) => leadersOf(members, name).length === 1);
}

for (const isolation of ["worker", "none"] as const) {
  Deno.test(`isolation ${isolation}: all members agree on the leaders of many elections`, async () => {
    await withCluster({ ...EAGER, isolation }, async (members) => {
      for (const member of members) for (const name of NAMES) member.election(name);
      await until("each election has a leader", () => allLed(members));
      await until("all agree on all leaders", () =>
        NAMES.every((name) => {
          const [leader] = leadersOf(members, name);
          if (leader === undefined) return false;
          const { token } = leader.election(name);
          return members.every((member) => {
            const known = member.elections()[name];
            return known?.id === leader.id && known.token === token && member.election(name).leader()?.token === token;
          });
        }));
      await until(
        "a follower leads a named election",
        () => members.some((member) => NAMES.some((name) => member.election(name).isLeader() && !member.isLeader())),
      );
      const [first] = members;
      const led = NAMES.filter((name) => first!.election(name).isLeader());
      const closing = first!.close();
      await closing;
      assertEquals(NAMES.filter((name) => first!.election(name).isLeader()), [], "a closed member should lead nothing");
      await until(
        "the others take over its elections",
        () => led.every((name) => leadersOf(members.slice(1), name).length === 1),
      );
    });
  });
}

Deno.test("a name maps to one election object until withdrawal, and only candidates lead", async () => {
  await withCluster(EAGER, async ([first, second, third]) => {
    const invoices = first!.election("invoices", { rebalance: false });
    assertStrictEquals(first!.election("invoices"), invoices);
    const heard: unknown[] = [];
    invoices.on("elected", ({ id, token }) => heard.push(["elected", id, token === invoices.token]));
    invoices.on("resigned", ({ reason }) => heard.push(["resigned", reason, invoices.isLeader()]));
    assertEquals(await invoices.lead(({ token }) => token), invoices.token);
    await until("the event was heard", () => heard.length === 1);
    assert(invoices.remaining() > 0, "the lease runs");
    await until("others know", () => second!.elections()["invoices"]?.id === "m0");
    second!.election("invoices");
    third!.election("invoices");
    await sleep(2 * QUICK.timeout);
    await invoices.withdraw();
    assertEquals([invoices.isLeader(), invoices.token], [false, null]);
    await until("another leads", () => leadersOf([second!, third!], "invoices").length === 1);
    assertEquals(heard, [["elected", "m0", true], ["resigned", "requested", false]]);
    assert(first!.election("invoices") !== invoices, "a new object should enter the election again");
  });
});

Deno.test("invalid names and options are refused at once, and a closed member does not stand", async () => {
  await withCluster(STEADY, async ([member]) => {
    assertThrows(() => member!.election(""), TypeError, "must not be empty");
    assertThrows(() => member!.election("x".repeat(65)), RangeError, "at most 64 bytes long, got 65");
    assertThrows(() => member!.election(7 as unknown as string), TypeError, "must be a string");
    assertThrows(() => member!.election("a", { rank: "heavy" as "weight" }), TypeError, '"rank"');
    assertThrows(() => member!.election("a", { settle: -1 }), RangeError, '"settle"');
    assertThrows(() => member!.spread("a", { start() {} }), TypeError, '"names" must be a list');
    assertThrows(() => member!.spread(["a"], {} as { start(): void }), TypeError, '"start" must be a function');
    member!.election("taken");
    assertThrows(() => member!.spread(["taken"], { start() {} }), TypeError, "already");
    await member!.close();
    assertThrows(() => member!.election("late"), ClosedError);
  });
});

Deno.test("a lead is handed to a named member only if it stands in that election", async () => {
  await withCluster(EAGER, async (members) => {
    for (const member of members.slice(0, 2)) member.election("jobs", { rebalance: false });
    let leader: Democracy | undefined;
    await until("somebody leads", () => (leader = leadersOf(members.slice(0, 2), "jobs")[0]) !== undefined);
    await sleep(2 * QUICK.timeout);
    await assertRejects(
      () => leader!.election("jobs").resign({ to: "m2" }),
      Error,
      "is not a candidate in that election",
    );
    assert(leader!.election("jobs").isLeader(), "the leader should stay after a refused hand-over");
    const other = members.find((member) => member !== leader && member.id !== "m2");
    await leader!.election("jobs").resign({ to: other!.id });
    await until("the other leads", () => other!.election("jobs").isLeader());
  });
});

Deno.test("external tokens are minted separately for each named election", async () => {
  const minted: string[] = [];
  // These counters are ahead of the clock, so terms must catch up with them.
  const last = new Map<string, number>();
  const fencing: Fencing = {
    mint({ id, election = "", term }): Promise<number> {
      minted.push(`${election} ${id}`);
      const token = Math.max((last.get(election) ?? Date.now() + 5000) + 1, term);
      last.set(election, token);
      return Promise.resolve(token);
    },
  };
  await withCluster({ ...EAGER, fencing }, async (members) => {
    for (const member of members) for (const name of ["a", "b"]) member.election(name);
    await until("both are led", () => allLed(members, ["a", "b"]));
    for (const name of ["a", "b"]) {
      const [leader] = leadersOf(members, name);
      assert(minted.includes(`${name} ${leader!.id}`), `a token was minted for "${name}", got ${minted}`);
    }
  });
});

Deno.test("work starts after the settle delay", async () => {
  await withCluster(EAGER, async ([member]) => {
    const election = member!.election("slow", { settle: 200 });
    const elected = Promise.withResolvers<number>();
    election.once("elected", () => elected.resolve(performance.now()));
    await election.lead(() => {});
    const waited = performance.now() - await elected.promise;
    assert(waited >= 199, `work waits for 200 ms after the election, got ${waited}`);
  });
});

/** Tracks which member runs each shard, and records any shard that runs on two members at once. */
class Plant {
  readonly running = new Map<string, string>();
  readonly doubled: string[] = [];
  readonly stopped: string[] = [];

  spread(member: Democracy, names: Iterable<string>): Spread {
    return member.spread(names, {
      start: ({ name }: Shard) => {
        const other = this.running.get(name);
        if (other !== undefined) this.doubled.push(`${name} of ${other} and ${member.id}`);
        this.running.set(name, member.id);
      },
      stop: async ({ name }: Shard) => {
        await sleep(20);
        this.stopped.push(name);
        this.running.delete(name);
      },
    });
  }
}

Deno.test("shards are spread, move when members come and go, and are never started before they were stopped", async () => {
  await withCluster(EAGER, async (members) => {
    const plant = new Plant();
    const all = (): boolean => plant.running.size === NAMES.length;
    const [first, second, third] = members;
    const spreads = [plant.spread(first!, NAMES), plant.spread(second!, NAMES)];
    await until("two members own all shards", all);
    const late = plant.spread(third!, NAMES);
    await until("the third has its share", () => late.owned().length > 0 && all(), 20_000);
    await until(
      "all agree on the owners",
      () => NAMES.every((name) => spreads.every((spread) => spread.owner(name)?.id === plant.running.get(name))),
    );
    await first!.close();
    await until("the others own all shards", () => all() && ![...plant.running.values()].includes("m0"));
    assertEquals(plant.doubled, []);
    await spreads[1]!.update(NAMES.slice(0, 6));
    await late.update(NAMES.slice(0, 6));
    await until("half of them are left", () => plant.running.size === 6);
    await late.close();
    await until(
      "one member owns all remaining shards",
      () => spreads[1]!.owned().length === 6 && plant.running.size === 6,
    );
    assertEquals(plant.doubled, []);
  });
});

Deno.test('posts on the BroadcastChannel name their election, and "default" is a name like any other', async () => {
  const broadcast = `test ${crypto.randomUUID()}`;
  const channel = new BroadcastChannel(broadcast);
  const won = new Set<string | null>();
  channel.onmessage = ({ data }) => data.type === "elected" && won.add(data.election);
  await withCluster({ ...EAGER, broadcast }, async ([member]) => {
    member!.election("default");
    await until("two elections are won", () => won.size === 2);
    assertEquals(won, new Set([null, "default"]));
  }).finally(() => channel.close());
});
