/** Time limits, retries and jitter. */

import { assert, assertAlmostEquals, assertEquals, assertGreater, assertMatch } from "@std/assert";
import { jobsOf, runOnce, schedule } from "../../src/jobs/mod.ts";
import { cluster, logged, refusal, SECOND, watched } from "./scene.ts";

const CALM = { interval: 300 };
const EPOCH = Date.UTC(2100, 0);
const AT_10_S = "10 0 * * * *";

function assertGaps(times, gaps) {
  assertEquals(times.length, gaps.length + 1);
  for (const [place, gap] of gaps.entries()) assertAlmostEquals(times[place + 1] - times[place], gap + 150, 151);
}

Deno.test("at its time limit a run is aborted and has failed, although the work returns", async () => {
  await using scene = await cluster(1, CALM);
  const [member, runs, errors] = [scene.leader(), [], []];
  const options = { timeLimit: 2 * SECOND, onError: (error) => errors.push(error.name) };
  schedule(member, "report", AT_10_S, logged(scene, runs, member, 1e6), options);
  await scene.run(15 * SECOND);
  const [{ last, failures }] = jobsOf(member);
  assertEquals([runs.length, errors, last.outcome, last.duration, failures], [1, ["TimeoutError"], "failed", 2000, 1]);
  assertMatch(last.error, /time limit of 2000 ms/);
});

for (const size of [1, 3]) {
  Deno.test(`work that ignores its time limit holds up ${size} members for one patience`, async () => {
    await using scene = await cluster(size, CALM);
    const runs = [];
    for (const member of scene.members()) {
      const work = () => runs.push({ member, from: scene.network.now }) === 1 && new Promise(() => {});
      schedule(member, "report", "*/5 * * * * *", work, { timeLimit: 3 * SECOND, patience: 4 * SECOND });
    }
    await scene.until(() => runs.length === 6, 40 * SECOND);
    assertAlmostEquals(runs[1].from - runs[0].from, 7500, 500);
    assertEquals(runs.slice(1).map(({ member }) => member === runs[0].member), Array(5).fill(size === 1));
  });
}

for (const size of [1, 3]) {
  for (
    const [options, gaps] of [[{}, [2000, 2000]], [{ retries: 4, backoff: 500 }, [500, 1000, 2000, 4000]], [{
      retries: 0,
    }, []]]
  ) {
    Deno.test(`${size} members space the attempts of runOnce with ${JSON.stringify(options)}`, async () => {
      await using scene = await cluster(size);
      const times = [];
      const work = () => (times.push(scene.network.now), refusal());
      const calls = scene.members().map((member) => watched(runOnce(member, "migration", work, options)));
      await scene.until(() => calls.every(({ state }) => state !== "pending"));
      assertGaps(times, gaps);
      for (const { state } of calls) {
        assertMatch(state.message, gaps.length > 0 ? /failed \d times: refused/ : /failed: refused/);
      }
    });
  }
}

Deno.test("a crash does not use up the retries of runOnce", async () => {
  await using scene = await cluster(3, CALM);
  const runs = [];
  const calls = scene.members().map((member) => {
    const work = () => [scene.network.sleep(1e6), undefined, 1][runs.push(member) - 1] ?? refusal();
    return watched(runOnce(member, "migration", work, { retries: 1 }));
  });
  await scene.until(() => runs.length === 1);
  await scene.kill([runs[0]]);
  await scene.until(() => calls.some(({ state }) => state === "resolved"), 20 * SECOND);
});

Deno.test("a schedule's retry survives its runner's death, with the same time and a higher attempt", async () => {
  await using scene = await cluster(3, CALM);
  const runs = [];
  for (const member of scene.members()) {
    const work = (
      { at, attempt },
    ) => (runs.push({ member, at: at - EPOCH, attempt, from: scene.network.now }), refusal());
    schedule(member, "report", AT_10_S, work, { retries: 2, backoff: 5 * SECOND });
  }
  await scene.until(() => runs.length === 1);
  await scene.run(SECOND);
  await scene.kill([runs[0].member]);
  await scene.run(50 * SECOND);
  assertEquals(runs.map(({ at, attempt }) => [at, attempt]), [[10_000, 1], [10_000, 2], [10_000, 3]]);
  assertGaps(runs.map(({ from }) => from), [5000, 10_000]);
});

Deno.test("a schedule's retries end when its next firing is due", async () => {
  await using scene = await cluster(1, CALM);
  const runs = [];
  const work = ({ at, attempt }) => (runs.push(`${(at - EPOCH) / SECOND}:${attempt}`), refusal());
  schedule(scene.leader(), "report", "*/10 * * * * *", work, { retries: 9, backoff: 2 * SECOND });
  await scene.until(() => runs.length === 5);
  assertEquals(runs, ["10:1", "10:2", "10:3", "20:1", "20:2"]);
});

for (const [jitter, catchUp] of [[15, "none"], [15, "all"], [3600, "last"]]) {
  Deno.test(`a jitter of ${jitter} s spreads the starts, and with catchUp ${catchUp} skips nothing`, async () => {
    await using scene = await cluster(2, CALM);
    const [runs, overdue] = [[], []];
    for (const member of scene.members()) {
      schedule(member, "report", "*/20 * * * * *", logged(scene, runs, member), { jitter: jitter * SECOND, catchUp });
    }
    while (runs.length < 6) {
      await scene.run(SECOND);
      overdue.push(...scene.members().map((member) => jobsOf(member)[0].overdueSince).filter(Boolean));
    }
    const delays = runs.map(({ at, from }) => EPOCH + from - at);
    assertEquals([runs.map(({ at }) => (at - EPOCH) / SECOND), scene.warnings, overdue], [
      [20, 40, 60, 80, 100, 120],
      [],
      [],
    ]);
    assert(delays.every((delay) => delay >= 0 && delay <= Math.min(jitter, 20) * SECOND), String(delays));
    assertGreater(Math.max(...delays) - Math.min(...delays), 5 * SECOND);
  });
}
