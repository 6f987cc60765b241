/** Jobs among real processes whose clocks differ. `jobs_nightly_test.ts` has more firings and faults. */

import { assertEquals, assertGreaterOrEqual, assertThrows } from "@std/assert";
import { deployInRun, killInRun } from "./jobs/faults.ts";
import { assertMigrations, assertSchedule } from "./jobs/promises.ts";
import { installService, Service } from "./jobs/service.ts";

Deno.test("twelve firings and each migration run once, through a kill and a deploy", async () => {
  await using service = new Service(await installService(), true);
  const { log } = service;
  await service.open();
  await killInRun(service);
  await deployInRun(service);
  await log.until("twelve firings have succeeded", () => log.all("recorded").filter(({ at }) => at).length >= 12);
  assertGreaterOrEqual(assertSchedule(log.all()), 12);
  assertMigrations(log.all(), 2);
});

Deno.test("the checks notice a firing that is missed, dropped, overlapped or repeated", () => {
  const run = (name, at, time, attempt = 1) => {
    const facts = { job: "tick", name, at, attempt, token: attempt };
    return [{ ...facts, type: "start", time, until: time + 500 }, { ...facts, type: "end", time: time + 100 }];
  };
  const [start, end] = run("a", 1000, 0);
  const killed = { type: "killed", name: "a" };
  const recorded = { type: "recorded", job: "tick", at: 1000 };
  assertEquals(assertSchedule([start, killed, ...run("b", 1000, 600, 2), ...run("b", 2000, 800)]), 2);
  const broken = {
    "should follow": [start, end, ...run("b", 3000, 600)],
    "to its end": [start, killed, ...run("b", 2000, 600)],
    "overlapped": [start, killed, ...run("b", 1000, 400, 2)],
    "kept its lease": [start, end, ...run("b", 1000, 600, 2)],
    "when done": [start, end, recorded, killed, ...run("b", 1000, 600, 2)],
  };
  for (const [message, log] of Object.entries(broken)) assertThrows(() => assertSchedule(log), Error, message);
});
