/**
 * The recipes of docs/frameworks/moving-in.md beside what they replace. NestJS, more replicas and the controls run
 * nightly.
 */

import { assertStringIncludes } from "@std/assert";
import { missingServer, startPostgres, startRedis } from "../../../../support/harness/servers.ts";
import { skipIf } from "../../../tools.ts";
import { Project } from "../project.ts";
import { ADVISORY_LOCK, NODE_CRON, PACKAGES, REDLOCK } from "./releases.ts";
import { moveLock, moveSchedule } from "./rollout.ts";

Deno.test(skipIf(await missingServer("postgres", "redis"), "moving in and back doubles no work"), async () => {
  await using postgres = await startPostgres({ settings: { fsync: "off" } });
  await using redis = await startRedis();
  await using project = new Project();
  await project.install(PACKAGES);
  await Promise.all([
    moveSchedule(project, NODE_CRON, { size: 1 }),
    moveLock(project, postgres.url, ADVISORY_LOCK, { size: 1 }),
    moveLock(project, redis.url, REDLOCK, { size: 1 }),
  ]);
  assertStringIncludes(project.output, "Waiting for the advisory lock");
  assertStringIncludes(project.output, 'Waiting for the lock "relay"');
});
