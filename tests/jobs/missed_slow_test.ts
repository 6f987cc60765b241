/** What a schedule says when it does not run, and where it goes when it fails. */

import { assertEquals, assertMatch } from "@std/assert";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { countsOf } from "../../src/jobs/status.ts";
import { cluster, logged, outsider, recordOf, refusal, said, SECOND, through, watched } from "./scene.ts";

const CALM = { interval: 300 };
const EVERY_10_S = "*/10 * * * * *";
const runUntil = (scene, seconds) => scene.run(seconds * SECOND - scene.network.now);

function total(scene, kind) {
  return scene.members().reduce((sum, member) => sum + countsOf(member)[0][1][kind], 0);
}

const CAUSES = {
  "its store failed: The test has made": async (scene) => {
    scene.jobs.set({ away: true });
    await runUntil(scene, 55);
    scene.jobs.set({ away: false });
  },
  "no member was running the job before this one": async (scene, declare) => {
    await scene.close(scene.members());
    await runUntil(scene, 55);
    scene.add(2).forEach(declare);
  },
  "before this one declared it at .*, or none could begin it.* Since then, its store failed": async (
    scene,
    declare,
  ) => {
    await scene.close(scene.members());
    await runUntil(scene, 45);
    scene.jobs.set({ away: true });
    scene.add(2).forEach(declare);
    await runUntil(scene, 55);
    scene.jobs.set({ away: false });
  },
  "none was eligible": async (scene) => {
    for (const member of scene.members()) void member.update({ eligible: false });
    await runUntil(scene, 55);
    for (const member of scene.members()) void member.update({ eligible: true });
  },
};

for (const [cause, interrupt] of Object.entries(CAUSES)) {
  Deno.test(`skipped firings are reported once in the cluster: ${cause}`, async () => {
    await using scene = await cluster(2, CALM);
    const declare = (member) => schedule(member, "report", EVERY_10_S, () => {});
    scene.members().forEach(declare);
    await runUntil(scene, 15);
    await interrupt(scene, declare);
    await runUntil(scene, 75);
    const [warning, ...more] = said(scene, /has skipped/);
    assertMatch(warning, new RegExp(`"report" has skipped 3 firings, from .*00:20.* to .*00:40.*, because .*${cause}`));
    assertEquals([more, total(scene, "skipped")], [[], 3]);
  });
}

Deno.test("with catchUp none, a skipped firing is reported before the next one, and not again", async () => {
  await using scene = await cluster(2, CALM);
  for (const member of scene.members()) schedule(member, "report", "10 * * * * *", () => {}, { catchUp: "none" });
  await runUntil(scene, 9);
  scene.jobs.set({ away: true });
  await runUntil(scene, 25);
  scene.jobs.set({ away: false });
  await runUntil(scene, 35);
  assertEquals(said(scene, /skipped its firing of .*00:00:10.*its store failed.*"none"/).length, 1);
  await runUntil(scene, 75);
  assertEquals([said(scene, /has skipped/).length, total(scene, "skipped")], [1, 1]);
});

Deno.test("the time that members need to learn of a resume is named, even after a later pause", async () => {
  await using scene = await cluster(1, CALM);
  const admin = jobAdmin(outsider(scene));
  schedule(scene.members()[0], "report", "*/2 * * * * *", () => {});
  for (const [second, verb] of [[9, "pause"], [61, "resume"], [67, "pause"], [181, "resume"]]) {
    await runUntil(scene, second);
    await admin[verb]("report");
  }
  await runUntil(scene, 210);
  assertMatch(said(scene, /has skipped/)[0], /from \S*01:02.* because it was paused until \S*01:01.* to learn of that/);
});

for (const [catchUp, write] of [["last", "claim"], ["none", "write"]]) {
  Deno.test(`a member that closes before it learns that its ${write} is stored logs the skipped firings`, async () => {
    await using scene = await cluster(1, CALM);
    const [member] = scene.members();
    let state = "well";
    const store = through(scene, (call, args) => {
      if (state === "away") return refusal();
      if (state === "loses an answer" && call === "swap") {
        state = "away";
        return scene.jobs.swap(...args).then(refusal);
      }
    });
    schedule(member, "report", "10,20,30 0 * * * *", () => {}, { store, catchUp });
    await runUntil(scene, 15);
    state = "away";
    await runUntil(scene, 45);
    state = "loses an answer";
    await runUntil(scene, 55);
    assertEquals([state, said(scene, /has skipped/)], ["away", []]);
    await scene.close([member]);
    schedule(scene.start(), "report", "10,20,30 0 * * * *", () => {}, { catchUp });
    await runUntil(scene, 90);
    assertMatch(said(scene, /has skipped/).join("\n"), /^.* \S*00:00:20.* because its store failed.*$/);
  });
}

Deno.test("members that close while the store refuses their writes leave the skipped firings to the next", async () => {
  await using scene = await cluster(2, CALM);
  let isReadOnly = false;
  const store = through(scene, (call) => isReadOnly && call === "swap" ? refusal() : undefined);
  const declare = (member) => schedule(member, "report", EVERY_10_S, () => {}, { store });
  scene.members().forEach(declare);
  await runUntil(scene, 15);
  isReadOnly = true;
  for (const [index, member] of scene.members().entries()) {
    await runUntil(scene, 45 + 10 * index);
    declare(scene.start());
    await scene.close([member]);
  }
  isReadOnly = false;
  await runUntil(scene, 100);
  assertEquals(said(scene, /has skipped/).length, 1);
});

Deno.test("a member that closes during its unanswered takeover does not call a live run given up", async () => {
  await using scene = await cluster(2, CALM);
  const [runner, other] = scene.members();
  let [isRunnerCutOff, hasTried] = [false, false];
  const options = (fault) => ({ rerun: false, store: through(scene, fault) });
  const cutOff = () => isRunnerCutOff ? refusal() : undefined;
  schedule(runner, "report", "10 0 * * * *", () => isRunnerCutOff = true, options(cutOff));
  await runUntil(scene, 11);
  const awayFromFirstWrite = (call) => {
    hasTried ||= call === "swap";
    return hasTried ? refusal() : undefined;
  };
  schedule(other, "report", "10 0 * * * *", () => {}, options(awayFromFirstWrite));
  await scene.until(() => hasTried);
  await scene.run(SECOND);
  await scene.close([other]);
  isRunnerCutOff = false;
  await scene.run(10 * SECOND);
  assertEquals([(await recordOf(scene, "report")).last.outcome, said(scene, /given up/)], ["succeeded", []]);
});

Deno.test("a schedule that stops after a refused takeover of its member's own run does not call that run given up", async () => {
  await using scene = await cluster(1, CALM);
  let isReadOnly = false;
  const store = through(scene, (call) => isReadOnly && call === "swap" ? refusal() : undefined);
  for (const second of [100, 140]) {
    const job = schedule(scene.members()[0], "report", "10 0 * * * *", () => isReadOnly = true, {
      store,
      rerun: false,
    });
    await runUntil(scene, second);
    const stopped = watched(job.stop());
    await scene.until(() => stopped.state !== "pending");
  }
  isReadOnly = false;
  await scene.run(10 * SECOND);
  assertEquals([(await recordOf(scene, "report")).last.outcome, said(scene, /given up/)], ["succeeded", []]);
});

Deno.test("a run that lasts past its next firing is reported while it runs, and is named as the cause", async () => {
  await using scene = await cluster(2, CALM);
  let runs = 0;
  const work = () => ++runs === 1 && scene.network.sleep(25 * SECOND);
  for (const member of scene.members()) schedule(member, "report", EVERY_10_S, work);
  await runUntil(scene, 21);
  assertEquals(said(scene, /"report" is still running for .*00:00:10.*next firing of .*00:00:20/).length, 1);
  await runUntil(scene, 45);
  assertEquals(said(scene, /skipped its firing of .*00:00:20.*its run for .* lasted until .*00:00:35/).length, 1);
  assertEquals([total(scene, "overruns"), total(scene, "skipped"), runs], [1, 1, 3]);
});

for (const [rerun, crashes, why] of [[true, 3, "after 3 attempts"], [false, 1, '"rerun" is false']]) {
  Deno.test(`a firing that is given up is reported: ${why}`, async () => {
    await using scene = await cluster(crashes + 2, CALM);
    const runs = [];
    for (const member of scene.members()) {
      schedule(member, "report", "10 0 * * * *", logged(scene, runs, member, 1e6), { rerun });
    }
    for (let crash = 0; crash < crashes; crash++) {
      await scene.until(() => runs.length > crash);
      await scene.run(4 * SECOND);
      await scene.kill([runs[crash].member]);
    }
    // A last attempt after lost runs leaves a lease of 15 s in the record.
    await scene.run((rerun ? 17 : 10) * SECOND);
    const warnings = said(scene, new RegExp(`"report" has given up its firing of .*${why}: its runner .* died`));
    assertEquals([runs.length, warnings.length, total(scene, "givenUp")], [crashes, 1, 1]);
  });
}

for (const options of [{}, { loss: 1 }]) {
  Deno.test(`a schedule leaves the two members of three on which it throws, with ${JSON.stringify(options)}`, async () => {
    await using scene = await cluster(1, { ...CALM, ...options });
    scene.add(2);
    await scene.run(5 * SECOND);
    const [sick, outcomes] = [new Set(), []];
    for (const member of scene.members()) {
      schedule(member, "report", EVERY_10_S, () => {
        if (sick.size < 2) sick.add(member);
        outcomes.push(!sick.has(member));
        if (sick.has(member)) throw new Error("no space left on device");
      });
    }
    await scene.until(() => outcomes.length === 6);
    assertEquals(outcomes, [false, false, true, true, true, true]);
  });
}

Deno.test("a schedule that has failed on every member finds the one that has recovered", async () => {
  for (let healthy = 0; healthy < 3; healthy++) {
    await using scene = await cluster(3, CALM);
    const outcomes = [];
    for (const [place, member] of scene.members().entries()) {
      schedule(member, "report", EVERY_10_S, () => {
        outcomes.push(outcomes.length >= 4 && place === healthy);
        if (!outcomes.at(-1)) throw new Error("the database is away");
      });
    }
    await scene.until(() => outcomes.length === 8);
    assertEquals(outcomes.slice(-2), [true, true]);
  }
});

Deno.test("an abort, the next attempt, and a long wait for a migration are logged", async () => {
  await using scene = await cluster(3, CALM);
  const runs = [];
  let victim;
  for (const member of scene.members()) {
    const store = through(scene, () => member === victim ? refusal() : undefined);
    watched(runOnce(member, "migration", logged(scene, runs, member, 1e6), { store }));
  }
  await scene.until(() => runs.length === 1);
  scene.network.partition([victim = runs[0].member]);
  await scene.run(62 * SECOND);
  const counts = [
    /is aborted.*store failed: refused/,
    /runs again, because its runner/,
    /60 s, and is still running on/,
  ]
    .map((pattern) => said(scene, pattern).length);
  assertEquals(counts, [1, 1, 1]);
});

Deno.test("a schedule returns to the member on which it threw once, if the other cannot write", async () => {
  await using scene = await cluster(2, CALM);
  const runs = [];
  for (const member of scene.members()) {
    const isReadOnly = () => runs.length > 0 && member !== runs[0];
    const store = through(scene, (call) => call === "swap" && isReadOnly() ? refusal() : undefined);
    schedule(member, "report", EVERY_10_S, () => runs.push(member) === 1 && refusal(), { store });
  }
  await scene.until(() => runs.length === 5, 70 * SECOND);
});

Deno.test("without any leader, a schedule stays away from the member on which it throws", async () => {
  await using scene = await cluster(1, { ...CALM, loss: 1 });
  const runs = [];
  for (const member of scene.add(3)) {
    schedule(member, "report", EVERY_10_S, () => (runs.push(member), member === runs[0] && refusal()));
  }
  await scene.until(() => runs.length === 7);
  assertEquals(runs.lastIndexOf(runs[0]), 0);
});
