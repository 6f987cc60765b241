/** Shards stop before they move, however their member ends. */

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { ClosedError, type Democracy, type Spread } from "../../mod.ts";
import { agreed, quiet, withCluster } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";

/** The lease outlasts the test, so only a hand-over can move a lead. Quorum "none" avoids the quarantine. */
const STEADY = { interval: 20, timeout: 60_000, quorum: "none", isolation: "none" } as const;

function alone(
  test: (member: Democracy) => Promise<void>,
  logger: { warn(text: string): void } = quiet,
): Promise<void> {
  return withCluster({ ...STEADY, logger: { ...quiet, ...logger } }, ([member]) => test(member!), { count: 1 });
}

const ENDINGS: Record<string, (member: Democracy, spread: Spread) => Promise<unknown>> = {
  "close()": (member) => member.close(),
  "two calls of close()": (member) => Promise.all([member.close({ graceful: true }), member.close()]),
  "close() while the spread closes": (member, spread) => Promise.all([spread.close(), member.close()]),
  "close() while shards are removed": (member, spread) => Promise.all([spread.update([]), member.close()]),
};

for (const [ending, end] of Object.entries(ENDINGS)) {
  Deno.test(`after ${ending} a shard moves when it has stopped, and no other lead waits for it`, async () => {
    await withCluster(STEADY, async (members) => {
      const first = await agreed(members);
      const others = members.filter((member) => member !== first);
      const second = others[0]!;
      const slow = Promise.withResolvers<void>();
      const [here, there] = [new Set<string>(), new Set<string>()];
      const spread = first.spread(["slow", "quick"], {
        start: ({ name }) => here.add(name),
        stop: ({ name }) => name === "slow" && slow.promise,
      });
      try {
        await first.election("job").lead(() => {});
        await until("both shards run", () => here.size === 2);
        await until("the second knows all leaders", () => Object.keys(second.elections()).length === 3);
        second.spread(["slow", "quick"], { start: ({ name }) => there.add(name) });
        const job = second.election("job");
        const ended = end(first, spread);
        assert(!first.election("job").isLeader(), "the member stops leading a plain election at once");
        await until("the default lead has moved", () => others.some((member) => member.isLeader()));
        await until("the job and the quick shard have moved", () => job.isLeader() && there.has("quick"));
        assertEquals([spread.owned(), [...there]], [["slow"], ["quick"]], "the slow shard stays while it stops");
        slow.resolve();
        await ended;
        await until("the slow shard has moved", () => there.has("slow"));
      } finally {
        slow.resolve();
      }
    });
  });
}

Deno.test("a closed member names no leader", async () => {
  await withCluster((index) => ({ ...STEADY, eligible: index > 0 }), async ([first, second]) => {
    second!.election("job");
    await until("the leaders are known", () => first!.leader() !== null && "job" in first!.elections());
    await first!.close();
    assertEquals([first!.leader(), Object.keys(first!.elections())], [null, []]);
  });
});

Deno.test("stop is called while start runs, and a start that then throws has not failed", async () => {
  const warnings: string[] = [];
  await alone(async (member) => {
    let interrupt: (() => void) | undefined;
    let stops = 0;
    const spread = member.spread(["a"], {
      start: () => new Promise((_, reject) => interrupt = () => reject(new Error("interrupted"))),
      stop: () => {
        stops += 1;
        interrupt!();
      },
    }, { patience: 1000 });
    await until("the shard runs", () => interrupt !== undefined);
    await spread.close();
    assertEquals([stops, warnings.filter((text) => text.includes("failed"))], [1, []]);
  }, { warn: (text) => warnings.push(text) });
});

Deno.test("a shard whose start fails is given away though its stop hangs, and the warning names it", async () => {
  const warnings: string[] = [];
  await alone(async (member) => {
    const spread = member.spread(["orders"], {
      start: () => Promise.reject(new Error("no connection")),
      stop: () => new Promise(() => {}),
    }, { patience: 10 });
    await until("the failure is logged", () => warnings.some((text) => /^orders: .*failed/u.test(text)));
    await until("the shard is given away", () => spread.owned().length === 0);
  }, { warn: (text) => warnings.push(text) });
});

Deno.test("spread() and update() change nothing when they throw", async () => {
  await alone(async (member) => {
    member.election("taken");
    assertThrows(() => member.spread(["a", "taken"], { start() {} }), TypeError, "already");
    const spread = member.spread(["b"], { start() {} });
    await assertRejects(() => spread.update(["c", "taken"]), TypeError, "already");
    await assertRejects(() => spread.update(Array.from({ length: 10_000 }, (_, n) => `${n}`)), RangeError, "at most");
    assertEquals(Object.keys(member.elections()).sort(), ["b", "taken"]);
    await spread.close();
    await assertRejects(() => spread.update(["b"]), ClosedError);
  });
});

Deno.test("a shard that comes back while it stops starts again after it has stopped", async () => {
  await alone(async (member) => {
    const calls: string[] = [];
    const spread = member.spread(["a"], { start: () => calls.push("start"), stop: () => calls.push("stop") });
    await until("the shard runs", () => calls.length === 1);
    await Promise.all([spread.update([]), spread.update(["a"])]);
    await until("the shard runs again", () => calls.length === 3);
    assertEquals(calls, ["start", "stop", "start"]);
  });
});

Deno.test("named elections among many voters are warned of once", async () => {
  const warnings: string[] = [];
  const logger = { ...quiet, warn: (text: string) => text.includes("all 11 voters") && warnings.push(text) };
  await withCluster({ isolation: "none", clusterSize: 11, logger }, async ([member]) => {
    member!.election("a");
    await until("the warning is logged", () => warnings.length > 0);
    member!.election("b");
    assertEquals(warnings.length, 1);
  }, { count: 1 });
});

Deno.test("a withdrawn election ends its work, and cannot disturb the next one of its name", async () => {
  await alone(async (member) => {
    const old = member.election("job");
    const serving = old.whileLeading(() => {});
    await old.withdraw();
    const next = member.election("job");
    const token = await next.lead(({ token }) => token);
    await old.resign();
    await old.withdraw();
    assertEquals(member.election("job").token, token);
    await serving;
    await assertRejects(() => old.lead(() => {}), ClosedError, "withdrawn");
  });
});

Deno.test("an election can be entered again though its work looked it up during withdraw()", async () => {
  await using network = memoryNetwork();
  const member = network.cluster(1)[0]!;
  const old = member.election("job");
  void old.lead(({ signal }) => new Promise((end) => signal.onabort = () => end(member.election("job"))));
  await network.until(() => old.isLeader());
  await old.withdraw();
  await network.until(() => member.election("job").isLeader());
});
