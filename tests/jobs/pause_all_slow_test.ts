/** The script of docs/operating/operating-jobs.md that pauses all schedules, in virtual time. */

import { assert, assertEquals, assertGreater, assertMatch } from "@std/assert";
import * as fs from "node:fs";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { quiet } from "../../support/harness/members.ts";
import { EVERY_MINUTE, EVERY_SECOND, logged, SECOND, watched } from "./scene.ts";

const SCRIPT = await docBlock("js", "// maintenance.mjs");
const AsyncFunction = (async () => {}).constructor;
/** The script, with its imports taken from the argument `modules`. */
const main = new AsyncFunction(
  "modules",
  "console",
  SCRIPT.replace(/^import (.*) from (.*);/gmu, (_, names, from) => {
    return `const ${names.replace(" as ", ": ")} = modules[${from}];`;
  }),
);
const ODD_NAMES = ["--force", "held too", 'a "b" \\n $c', "größe 🗑", "a/b", "__proto__"];

/** Two members, and an operator who reaches only their store. */
class Service {
  network = memoryNetwork();
  store = this.network.witness();
  members = [1, 2].map((host) =>
    this.network.join({ cluster: "billing", source: `10.0.0.${host}:7000`, witness: this.store, logger: quiet })
  );
  admin = jobAdmin({ cluster: "billing", store: this.store });
  runs = [];
  printed = [];
  #folder = Deno.makeTempDirSync({ prefix: "democracy_maintenance_" });

  declare(name, pattern, ms, options) {
    return this.members.map((member) => schedule(member, name, pattern, logged(this, this.runs, member, ms), options));
  }

  /** Lets time pass until the promise has settled. Returns "resolved" or the error. */
  async settle(promise) {
    const watch = watched(promise);
    await this.network.until(() => watch.state !== "pending", { timeout: 300 * SECOND });
    return watch.state;
  }

  /** Runs the script. With `commands`, it is interrupted as soon as it has stored that many. */
  script(action, commands = Infinity) {
    const inFolder = (call) => (file, ...rest) => call(`${this.#folder}/${file}`, ...rest);
    const counted = (call) => async (name) => {
      await call(name);
      if (--commands === 0) throw "interrupted";
    };
    const interruptible = (admin) => ({ ...admin, pause: counted(admin.pause), resume: counted(admin.resume) });
    return this.settle(main({
      "node:fs": new Proxy({}, { get: (_, name) => inFolder(fs[name]) }),
      "node:process": { argv: ["node", "maintenance.mjs", action], env: {} },
      "node:timers/promises": { setTimeout: (ms) => this.network.sleep(ms) },
      "@polis/democracy/jobs": { jobAdmin: (options) => interruptible(jobAdmin(options)) },
      "@polis/democracy/witness": { postgres: () => this.store },
    }, { log: (_, names = []) => this.printed.push(...names) }));
  }

  async paused() {
    const jobs = this.admin.list();
    await this.settle(jobs);
    return (await jobs).filter(({ isPaused }) => isPaused).map(({ name }) => name);
  }

  async [Symbol.asyncDispose]() {
    await this.network.close();
    await Deno.remove(this.#folder, { recursive: true });
  }
}

Deno.test("no schedule runs after the script's pause, even if members rarely poll", async () => {
  await using service = new Service();
  const { network, runs } = service;
  service.declare("frequent", EVERY_SECOND, 100, { poll: 3600 * SECOND });
  // The script then looks between two runs, so that only its first wait holds it back.
  await network.advance(5500);
  const pausedAt = network.now;
  assertEquals(await service.script("pause"), "resolved");
  assertGreater(runs.at(-1).from - pausedAt, 25 * SECOND, "the members should have learned of the pause late");
  const count = runs.length;
  await network.advance(60 * SECOND);
  assertEquals(runs.length, count);
});

Deno.test("the script waits for a slow schedule but not for a runOnce, and resumes only what it paused", async () => {
  await using service = new Service();
  const { network, runs, admin, members } = service;
  service.declare("slow", "*/5 * * * * *", 70 * SECOND);
  for (const name of [...ODD_NAMES, "held"]) service.declare(name, EVERY_MINUTE, 0);
  void runOnce(members[0], "done", () => {});
  runOnce(members[0], "endless", logged(service, [], members[0], 3600 * SECOND)).catch(() => {});
  await network.advance(15 * SECOND);
  await service.settle(admin.pause("held"));

  assertEquals(await service.script("pause"), "resolved");
  assert(runs.every(({ to, isAborted }) => to <= network.now && !isAborted));
  assertEquals(new Set(service.printed), new Set(["slow"]));
  assertEquals(await service.paused(), [...ODD_NAMES, "held", "slow"].sort());

  const count = runs.length;
  assertEquals(await service.script("resume"), "resolved");
  assertEquals(await service.paused(), ["held"]);
  await network.until(() => runs.length >= count + ODD_NAMES.length + 1, { timeout: 120 * SECOND });
});

Deno.test("interrupted and repeated runs of the script lose no schedule", async () => {
  await using service = new Service();
  const { network, admin } = service;
  const [, , removed] = ["a", "b", "c", "held"].map((name) => service.declare(name, EVERY_MINUTE, 0));
  await network.advance(10 * SECOND);
  await service.settle(admin.pause("held"));
  assertEquals([await service.script("pause", 1), await service.paused()], ["interrupted", ["a", "held"]]);
  assertEquals(await service.script("pause"), "resolved");
  service.declare("deployed", EVERY_MINUTE, 0);
  await network.advance(10 * SECOND);
  assertEquals(await service.paused(), ["a", "b", "c", "held"]);
  assertEquals(await service.script("pause"), "resolved");
  await service.settle(Promise.all(removed.map((part) => part.stop())).then(() => admin.remove("c")));
  assertEquals(await service.script("resume", 1), "interrupted");
  assertEquals(await service.paused(), ["b", "deployed", "held"]);
  assertEquals([await service.script("resume"), await service.paused()], ["resolved", ["held"]]);

  await service.settle(admin.pause("a"));
  assertEquals((await service.script("resume")).code, "ENOENT");
  assertMatch((await service.script("puase")).message, /^Usage/u);
  assertEquals(await service.paused(), ["a", "held"]);
});

Deno.test("the script's wait ends if the runner of a paused schedule is killed", async () => {
  await using service = new Service();
  const { network, runs } = service;
  service.declare("slow", "*/5 * * * * *", 3600 * SECOND);
  await network.until(() => runs.length === 1);
  void network.sleep(50 * SECOND).then(() => network.crash(runs[0].member));
  assertEquals(await service.script("pause"), "resolved");
  assertEquals([runs.length, new Set(service.printed)], [1, new Set(["slow"])]);
});

Deno.test("the script fails if it finds no schedule, as with a wrong name of the cluster", async () => {
  await using service = new Service();
  assertMatch(String(await service.script("pause")), /Found no schedule/u);
});
