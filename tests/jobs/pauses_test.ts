/** A pause costs a schedule the firings that were due in it, and no others. */

import { assertEquals, assertLess } from "@std/assert";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { Firings } from "../../src/jobs/rules/firings.ts";
import { limitOutsidePauses } from "../../src/jobs/rules/pauses.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { quiet } from "../../support/harness/members.ts";
import { cluster, EVERY_MINUTE, EVERY_SECOND, outsider, refusal, said, SECOND, through, watched } from "./scene.ts";

const MINUTE = 60 * SECOND;
const DAY = 1440 * MINUTE;
const EPOCH = Date.UTC(2100, 0);
const range = (from, to) => Array.from({ length: to - from + 1 }, (_, index) => from + index);

Deno.test("the firings that wait behind a failing one run after a night's pause", async () => {
  await using member = new FakeDemocracy({ now: EPOCH + 500, logger: quiet });
  const [admin, done] = [jobAdmin(member), []];
  let isDown = true;
  const work = ({ at }) => isDown ? Promise.reject(new Error("down")) : done.push((at - EPOCH) / MINUTE);
  schedule(member, "export", EVERY_MINUTE, work, { catchUp: "all", retries: 1000 });
  await member.advance(31 * MINUTE);
  await admin.pause("export");
  await member.advance(1100 * MINUTE);
  isDown = false;
  await admin.resume("export");
  await member.advance(2 * MINUTE);
  assertEquals(done, [...range(1, 31), 1132, 1133]);
});

Deno.test("the limit on missed firings counts those before, between and after pauses", () => {
  // The firings of the seconds 1 to 10, 21 to 30 and 41 to 50 are missed.
  const control = { earlierPauses: [[10_500, 20_500]], pausedAt: 30_500, resumedAt: 40_500 };
  for (const pattern of [EVERY_SECOND, "@every 1s"]) {
    const firings = new Firings(pattern);
    const firstKept = (count) => firings.after(limitOutsidePauses(firings, control, [0, 50_500], count)) / SECOND;
    assertEquals([5, 9, 15, 29, 30, 1000].map(firstKept), [46, 42, 26, 2, 1, 1]);
    // Here the limit is used up at a pause, and the next firing lies in that pause.
    assertEquals([10, 20].map(firstKept), [31, 11]);
  }
});

Deno.test("that limit computes none of the firings in a month's pause", () => {
  const firings = new Firings(EVERY_SECOND);
  const after = firings.after.bind(firings);
  let calls = 0;
  firings.after = (time) => (calls++, after(time));
  assertEquals(limitOutsidePauses(firings, { pausedAt: 30_500, resumedAt: 30 * DAY }, [0, 30 * DAY + 5000], 1000), 0);
  assertLess(calls, 100);
});

Deno.test("the firings of a pause stay out if the claim that passed them is withdrawn in the next pause", async () => {
  await using scene = await cluster(2, { interval: SECOND, timeout: 3 * SECOND });
  const [[member, operator], ran] = [scene.members(), []];
  let state = "well";
  const store = through(scene, (call, args) => {
    if (state === "away") return refusal();
    if (state !== "loses a claim's answer" || call !== "swap" || !args[2].includes('"running"')) return undefined;
    state = "away";
    return scene.jobs.swap(...args).then(refusal);
  });
  // The first run outlasts the first pause, so the claim of the firing after that pause is the first write to pass it.
  const work = ({ at }) => ran.push((at - EPOCH) / SECOND) === 1 && scene.network.sleep(52 * SECOND);
  schedule(member, "export", "*/10 * * * * *", work, { store, catchUp: "all" });
  const admin = jobAdmin(operator);
  const at = (second) => scene.run(second * SECOND - scene.network.now);
  await at(15).then(() => admin.pause("export"));
  await at(55).then(() => admin.resume("export"));
  await at(58).then(() => state = "loses a claim's answer");
  await at(65).then(() => admin.pause("export"));
  assertEquals(state, "away");
  await at(75).then(() => state = "well");
  await at(85).then(() => admin.resume("export"));
  await at(95);
  assertEquals(ran, [10, 60, 90]);
});

for (const catchUp of ["all", "last"]) {
  Deno.test(`120 schedules with catchUp ${catchUp} run the firing just after a resume through the store`, async () => {
    await using scene = await cluster(1, { interval: SECOND, timeout: 3 * SECOND });
    const admin = jobAdmin(outsider(scene));
    const [names, ran] = [range(100, 219).map((index) => `tenant-report-${index}`), []];
    for (const name of names) schedule(scene.members()[0], name, "0 1 * * * *", () => ran.push(name), { catchUp });
    for (const [verb, second] of [["pause", 15], ["resume", 59]]) {
      await scene.run(second * SECOND - scene.network.now);
      const all = watched(Promise.all(names.map((name) => admin[verb](name))));
      await scene.until(() => all.state !== "pending");
      assertEquals(all.state, "resolved");
    }
    await scene.run(500);
    assertEquals(ran, []);
    await scene.run(30 * SECOND);
    assertEquals([ran.sort(), said(scene, /skipped/)], [names, []]);
  });
}
