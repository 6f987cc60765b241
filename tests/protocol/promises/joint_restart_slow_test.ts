/** Most fixed voters stop together, so the lease expires while the leader's work is still ending. */

import { assert, assertEquals, assertGreaterOrEqual, assertLess, assertStringIncludes } from "@std/assert";
import { onLeader } from "../../../src/http/mod.ts";
import { schedule } from "../../../src/jobs/mod.ts";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { aborted, INTERVAL, KINDS, serve, TIMEOUT } from "./kinds.ts";

const PATIENCE = 10_000;
/** Covers a restart, the quarantine and an election. */
const WITHOUT_WAIT = 3 * TIMEOUT;
/** The ms after which the leader and the followers are stopped. */
const ORDERS = {
  "together": [0, 0],
  "followers first": [500, 0],
  "followers long before": [3000, 0],
  "leader first": [0, 500],
  "only followers": [undefined, 0],
};

async function stage(kind, { windDown = 8000, size = 3, downFor = 300, ...options } = {}) {
  const network = memoryNetwork({ delay: [1, 3] });
  const store = network.witness();
  const [runs, warnings] = [[], []];
  const enter = (member) => {
    const work = async ({ signal }) => {
      const run = { member, began: network.now, leave: () => served.leave() };
      runs.push(run);
      await aborted(signal);
      if (run === first) await network.sleep(windDown);
      run.ended = network.now;
    };
    const served = kind === "job"
      ? schedule(member, "job", "* * * * * *", work, { store, patience: 0 })
      : serve(kind, member, work, kind === "named" ? { rebalance: false } : {});
    // A crash rejects the loop.
    served.loop?.catch(() => {});
    return member;
  };
  let first = undefined;
  const members = network.cluster(size, { patience: PATIENCE, logger: collecting(warnings), ...options }).map(enter);
  await network.advance(6 * TIMEOUT);
  first = runs.at(-1);
  const stoppedAt = network.now;
  const followers = members.filter((member) => member !== first.member);
  const restart = async (member, delay = 0, stop = () => member.close({ graceful: true })) => {
    await network.sleep(delay);
    await stop(member);
    await network.sleep(downFor);
    members[members.indexOf(member)] = enter(network.restart(member));
  };
  return {
    network,
    members,
    warnings,
    first,
    stoppedAt,
    leader: first.member,
    restart,
    restartFollowers: (delay, stop) => followers.forEach((member) => restart(member, delay, stop)),
    next: () => network.until(() => runs[runs.indexOf(first) + 1]),
    /** Resolves with the ms from the stop until any member leads the election again. */
    async vacancy() {
      const leads = (member) =>
        kind === "default"
          ? member.isLeader()
          : Object.values(member.elections()).some((leader) => leader?.id === member.id);
      await network.until(() => !leads(first.member));
      await network.until(() => members.some(leads));
      return network.now - stoppedAt;
    },
    async [Symbol.asyncDispose]() {
      await network.advance(TIMEOUT);
      for (const member of members) await network.crash(member);
    },
  };
}

async function assertSucceeds({ first, next }) {
  const { began } = await next();
  assertGreaterOrEqual(began, first.ended);
  assertLess(began - first.ended, 2 * INTERVAL);
}

for (const kind of KINDS) {
  for (const [order, [leaderAt, followersAt]] of Object.entries(ORDERS)) {
    Deno.test(`${kind}, ${order}: the next work begins when the former has ended, without a warning`, async () => {
      await using scene = await stage(kind);
      void scene.leader.update({ weight: 0 });
      scene.restartFollowers(followersAt);
      if (leaderAt !== undefined) void scene.restart(scene.leader, leaderAt);
      assertGreaterOrEqual(await scene.vacancy(), 8000);
      await assertSucceeds(scene);
      assertEquals(scene.warnings, []);
    });
  }

  Deno.test(`${kind}: voters whose quarantine ends at once wait too`, async () => {
    await using scene = await stage(kind, { quarantine: "until-idle", downFor: 3000 });
    scene.restartFollowers();
    void scene.restart(scene.leader);
    await assertSucceeds(scene);
  });

  Deno.test(`${kind}: work that hangs holds up the election for one patience`, async () => {
    await using scene = await stage(kind, { windDown: 1e9 });
    scene.restartFollowers();
    const waited = (await scene.next()).began - scene.stoppedAt;
    assertGreaterOrEqual(waited, PATIENCE);
    assertLess(waited, PATIENCE + 1.5 * TIMEOUT);
  });

  Deno.test(`${kind}: nothing waits after the followers have crashed`, async () => {
    await using scene = await stage(kind);
    scene.restartFollowers(0, (member) => scene.network.crash(member));
    assertLess(await scene.vacancy(), WITHOUT_WAIT);
  });

  Deno.test(`${kind}: the wait ends when the finishing member crashes`, async () => {
    await using scene = await stage(kind);
    scene.restartFollowers();
    await scene.network.advance(WITHOUT_WAIT);
    await scene.network.crash(scene.leader);
    assertLess((await scene.next()).began - scene.stoppedAt - WITHOUT_WAIT, TIMEOUT + 2 * INTERVAL);
  });
}

for (const kind of ["named", "shard"]) {
  Deno.test(`${kind}: a member that withdraws during the restart is waited for`, async () => {
    await using scene = await stage(kind);
    scene.restartFollowers();
    void scene.first.leave();
    await assertSucceeds(scene);
  });

  Deno.test(`${kind}: the default election does not wait for this work`, async () => {
    await using scene = await stage(kind);
    scene.restartFollowers();
    await scene.network.advance(WITHOUT_WAIT);
    assert(scene.members.some((member) => member.isLeader()));
  });
}

Deno.test("a request is waited for like work", async () => {
  await using scene = await stage("default", { windDown: 0 });
  const handle = onLeader(scene.leader, () => scene.network.sleep(8000).then(() => new Response()));
  void handle(new Request("http://app.test/"));
  scene.restartFollowers();
  const vacancy = await scene.vacancy();
  assertGreaterOrEqual(vacancy, 8000);
  assertLess(vacancy, 8000 + 2 * INTERVAL);
});

Deno.test("a job's election does not wait for its run", async () => {
  await using scene = await stage("job");
  scene.restartFollowers();
  assertLess(await scene.vacancy(), WITHOUT_WAIT);
});

Deno.test("ten members wait, and eleven do not", async () => {
  for (const size of [10, 11]) {
    await using scene = await stage("default", { size });
    scene.restartFollowers();
    assertEquals(await scene.vacancy() >= 8000, size === 10);
  }
});

Deno.test("every member names the one that it waits for, and none warns of a long wait", async () => {
  await using scene = await stage("default", { patience: 120_000, windDown: 100_000 });
  scene.restartFollowers();
  await scene.network.advance(95_000);
  for (const member of scene.members) assertStringIncludes(member.quorum().why, `former leader ${scene.leader.id} `);
  await assertSucceeds(scene);
  assertEquals(scene.warnings, []);
});

Deno.test("a finishing member still warns if the voters do not return", async () => {
  await using scene = await stage("default");
  for (const member of scene.members) if (member !== scene.leader) void member.close();
  await scene.network.advance(4 * TIMEOUT);
  assertStringIncludes(scene.warnings.join(), "no quorum");
});
