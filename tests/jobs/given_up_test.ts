/** A firing that is given up gets its warning, although the member that wrote that has lost the store's answer. */

import { assertEquals } from "@std/assert";
import { StoppedRun } from "../../src/jobs/context.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { UnconfirmedEndings } from "../../src/jobs/runs/unconfirmed.ts";
import { cluster, recordOf, refusal, said, SECOND, through } from "./scene.ts";

/** Each way gives up the first firing of a job. `first` is the work of that firing. */
const WAYS = {
  "the next firing's claim": { options: { retries: 1, backoff: 60 * SECOND }, first: refusal },
  "its last outcome": { options: { catchUp: "all" }, first: refusal },
  "the record of its runner's death": {
    size: 3,
    options: { rerun: false },
    first: (scene, member) => scene.kill([member]).then(() => new Promise(() => {})),
  },
  "the record of its loss": {
    pattern: "20 0 * * * *",
    options: { rerun: false },
    first: () => Promise.reject(new StoppedRun("stopped")),
  },
};

/** The first write that gives a firing up fails, and its member then lacks the store until `isOver(record)`. */
async function warningsAfter(way, isStored, isOver) {
  const { size = 2, pattern = "*/20 * * * * *", options, first } = WAYS[way];
  await using scene = await cluster(size, { interval: 300 });
  let [runs, writer, isAway] = [0, undefined, false];
  for (const member of scene.members()) {
    const store = through(scene, (call, args) => {
      if (writer !== undefined) return writer === member && isAway ? refusal() : undefined;
      if (call !== "swap" || !args[2].includes('"givenUp"')) return undefined;
      [writer, isAway] = [member, true];
      return isStored ? scene.jobs.swap(...args).then(refusal) : refusal();
    });
    schedule(member, "a", pattern, () => runs++ === 0 && first(scene, member), { store, ...options });
  }
  await scene.until(() => isAway);
  while (!isOver(await recordOf(scene, "a"))) await scene.run(SECOND / 2);
  isAway = false;
  await scene.run(5 * SECOND);
  return said(scene, /has given up its firing/).length;
}

for (const way of ["the next firing's claim", "its last outcome", "the record of its runner's death"]) {
  Deno.test(`a firing is reported if ${way} gives it up, is not answered, and is replaced`, async () => {
    assertEquals(await warningsAfter(way, true, ({ last }) => last.outcome === "succeeded"), 1);
  });
}

for (const way of ["the next firing's claim", "the record of its loss"]) {
  Deno.test(`a firing is reported once if ${way} fails, and another member gives it up`, async () => {
    assertEquals(await warningsAfter(way, false, ({ givenUp }) => givenUp !== undefined), 1);
  });
}

for (const ms of [0, 2 * SECOND]) {
  Deno.test(`a member whose claim is refused after ${ms} ms leaves the report to the one that came first`, async () => {
    await using scene = await cluster(1, { interval: 300 });
    let hasLost = false;
    const store = through(scene, (call, [key, expected, next]) => {
      if (hasLost || call !== "swap" || !next.includes('"givenUp"')) return undefined;
      hasLost = true;
      const givenUp = JSON.stringify({ ...JSON.parse(expected), thrown: undefined, givenUp: JSON.parse(next).givenUp });
      return scene.jobs.swap(key, expected, givenUp).then(() => scene.network.sleep(ms)).then(() => false);
    });
    const { options } = WAYS["the next firing's claim"];
    schedule(scene.leader(), "a", "*/10 * * * * *", () => hasLost || refusal(), { store, ...options });
    await scene.until(() => hasLost);
    await scene.run(5 * SECOND);
    assertEquals(said(scene, /has given up its firing/), []);
  });
}

Deno.test("a report waits 30 s for a write that the store carries out late", () => {
  const run = { at: 0, attempt: 1, startedAt: 0 };
  const reports = [{ kind: "given up", firing: { run } }];
  const reportedAfter = (readAt) => {
    const endings = new UnconfirmedEndings("a");
    endings.add({ reports, failedAt: 0 });
    endings.take({ record: { last: null }, readAt });
    return endings.take({ record: { last: null, givenUp: [[0, 1, 0]] }, readAt });
  };
  assertEquals([reportedAfter(29 * SECOND), reportedAfter(30 * SECOND)], [reports, []]);
});
