/** The longer scenes of docs/frameworks/moving-in.md, and the proof that each fails without its guard. */

import { assertRejects } from "@std/assert";
import ts from "typescript";
import { mustRun } from "../../../../support/base/process.ts";
import { missingServer, startPostgres, startRedis } from "../../../../support/harness/servers.ts";
import { skipIf } from "../../../tools.ts";
import { Project } from "../project.ts";
import { ADVISORY_LOCK, NEST, NODE_CRON, PACKAGES, REDLOCK, WITHOUT_LOCK } from "./releases.ts";
import { moveLock, moveSchedule, Service } from "./rollout.ts";

const compile = (source) => ts.transpile(source, { experimentalDecorators: true, target: "es2022", module: "es2022" });
const assertDoubles = (scene) => assertRejects(() => scene, Error, "Two replicas");

Deno.test("from a scheduler", async (t) => {
  await using project = new Project();
  await project.install([...PACKAGES, "@nestjs/common", "@nestjs/core", "@nestjs/schedule"]);
  for (const [name, { old, recipe }] of [["node-cron", NODE_CRON], ["@nestjs/schedule", NEST]]) {
    const play = (source, options) => moveSchedule(project, { old: compile(old), recipe: compile(source) }, options);
    const unguarded = recipe.replace("if (at < MOVED_AT) return;", "");
    await t.step(`${name}: there and back`, () => play(recipe));
    await t.step(`${name}: fails without the guard`, () => assertDoubles(play(unguarded)));
    await t.step(`${name}: fails without the pause`, () => assertDoubles(play(recipe, { pauses: false })));
  }
});

const END_HOLDER = `const pool = new (require("pg").Pool)({ connectionString: process.argv[1] });
  pool.query("SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory'").then(() => pool.end());`;
const LOCKS = [
  [
    "postgres",
    startPostgres,
    ADVISORY_LOCK,
    (url, project) => project.node("--input-type=commonjs", "-e", END_HOLDER, url),
  ],
  ["redis", startRedis, REDLOCK, (url) => mustRun("redis-cli", ["-u", url, "DEL", "relay"])],
];

for (const [kind, startServer, move, breakLock] of LOCKS) {
  Deno.test(skipIf(await missingServer(kind), `from a lock in ${kind}`), async (t) => {
    await using project = new Project();
    await project.install(PACKAGES);
    const step = (name, play) =>
      t.step(name, async () => {
        await using server = await startServer();
        await play(server.url);
      });
    const through = (url, ...further) => moveLock(project, url, move, { further });
    await step("both rollouts, and both back", (url) => through(url, WITHOUT_LOCK, move.recipe));
    const unguarded = { ...move, recipe: WITHOUT_LOCK };
    await step("fails without the lock", (url) => assertDoubles(moveLock(project, url, unguarded)));
    await step("fails if a rollback skips one", (url) => assertDoubles(through(url, WITHOUT_LOCK)));
    await step("a leader that loses the lock stops, and takes it again", async (url) => {
      await using service = new Service(project, url);
      await service.logs("began", [service.start(move.recipe)]);
      await breakLock(url, project);
      await service.until("the work begins again", () => service.steps("began").length === 2);
    });
  });
}

Deno.test(
  skipIf(await missingServer("redis"), "a leader that cannot use the lock's server says why, and resigns"),
  async () => {
    using mute = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    await using redis = await startRedis();
    await mustRun("redis-cli", ["-u", redis.url, "CONFIG", "SET", "min-replicas-to-write", "1"]);
    await using project = new Project();
    await project.install(PACKAGES);
    const faults = [
      [ADVISORY_LOCK, `postgres://app@127.0.0.1:${mute.addr.port}/app`, "timeout expired"],
      [REDLOCK, redis.url, "NOREPLICAS"],
    ];
    for (const [{ recipe }, url, cause] of faults) {
      await using service = new Service(project, url);
      const watched = recipe.replace(
        "await democracy.whileLeading",
        'democracy.on("resigned", ({ reason }) => log(reason)); $&',
      );
      await service.logs("failed", [service.start(watched)]);
      await project.until("the log has the cause", () => project.output.includes(cause));
    }
  },
);
