import { assert, assertEquals, assertGreater, assertGreaterOrEqual } from "@std/assert";
import { nextRandom } from "../../src/core/util/random.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { cluster, logged, SECOND, skew } from "./scene.ts";

const FIRINGS = 1000;
const RERUNS = 10;
const PERIOD = 2 * SECOND;

Deno.test(`${FIRINGS} firings under kills, deploys, partitions, outages and clocks 2 s apart`, async () => {
  await using scene = await cluster(3, { outage: 20 * SECOND, interval: 300, seed: 7 });
  scene.jobs.set({ delay: 5 });
  const [random, runs] = [{ word: 7 }, []];
  const pick = (list) => list[Math.floor(nextRandom(random) * list.length)];
  const declare = (member) => {
    skew(member, pick([-SECOND, 0, SECOND]));
    const work = (context) => logged(scene, runs, member, pick([10, 900, 1500]))(context);
    schedule(member, "tick", "*/2 * * * * *", work, { catchUp: "all" });
  };
  const victim = () => scene.members().find((member) => member === runs.at(-1)?.member) ?? pick(scene.members());
  const faults = [
    async () => (await scene.kill([victim()]), declare(scene.start())),
    async () => (declare(scene.start()), await scene.run(2 * SECOND), await scene.close([victim()])),
    async () => (scene.network.partition([victim()]), await scene.run(4 * SECOND), scene.network.heal()),
    async () => {
      scene.network.partition([victim()]);
      scene.jobs.set({ away: true });
      const from = scene.network.now;
      await scene.run(3 * SECOND);
      // A runner that has neither its peers nor the store loses its lease before it can record the outcome.
      for (const run of runs.slice(-3)) run.isUnrecorded ||= run.to + 20 >= from;
      scene.jobs.set({ away: false });
      scene.network.heal();
    },
    async () => (scene.jobs.set({ away: true }), await scene.run(5 * SECOND), scene.jobs.set({ away: false })),
  ];
  scene.members().forEach(declare);
  const firings = () => [...new Set(runs.map(({ at }) => at))];
  // How many faults hit a run is luck, so they go on until enough have.
  while (firings().length < (runs.length - firings().length > RERUNS ? FIRINGS : 3 * FIRINGS)) {
    await scene.run((8 + 10 * nextRandom(random)) * SECOND);
    await pick(faults)();
  }
  await scene.run(20 * SECOND);

  assertEquals(firings(), firings().map((_, place) => runs[0].at + place * PERIOD), "none is missed");
  let reruns = 0;
  for (const [place, run] of runs.slice(1).entries()) {
    const before = runs[place];
    assertGreaterOrEqual(run.from, before.to, "none overlaps");
    assertGreaterOrEqual(run.token, before.token);
    if (run.at !== before.at) continue;
    reruns += 1;
    assert(
      (before.signal.aborted || before.isUnrecorded) && run.attempt > before.attempt,
      `the runner before ${run.at} kept its lease`,
    );
  }
  assertGreater(reruns, RERUNS);
  assertGreater(new Set(runs.map(({ member }) => member)).size, 20);
});
