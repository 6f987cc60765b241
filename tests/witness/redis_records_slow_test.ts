/** What members do about a Redis that can lose or roll back its records. */

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import * as ioredis from "npm:ioredis@6";
import { Democracy } from "../../mod.ts";
import { LAST_RELEASE } from "../../scripts/release/releases.ts";
import { JobError, runOnce } from "../../src/jobs/mod.ts";
import { formatRecord } from "../../src/wire/record_text.ts";
import { redis } from "../../src/witness/mod.ts";
import { quiet } from "../../support/harness/members.ts";
import { DURABLE_REDIS, startRedis } from "../../support/harness/servers.ts";
import { until } from "../../support/harness/waiting.ts";
import { loadRelease, whyNoHistory } from "../package/releases/history.ts";
import { eventually, NEVER, serverTest } from "./support.ts";

const OPTIONS = { cluster: "billing", source: "127.0.0.1:0", timeout: 3000, patient: false, logger: quiet };
const VOTERS = [{
  number: 1,
  timeout: 1000,
  outage: 15_000,
  voters: [{ address: "10.0.0.1:1", boot: "1", place: "" }],
}];
const HOUR = 3_600_000;

function connect(url) {
  const client = new ioredis.Redis(url, { enableReadyCheck: false }).on("error", () => {});
  return Object.assign(client, { [Symbol.dispose]: () => client.disconnect() });
}

const textOf = (fields) =>
  formatRecord({ record: { lineage: "a", version: 1, notice: false, floor: 0, sets: VOTERS, ended: [], ...fields } });

for (
  const [name, settings, hasSnapshot, isHeld] of [
    ["from a snapshot", {}, true, true],
    ["without any data", {}, false, false],
    ["from its append-only file", DURABLE_REDIS, true, false],
    ["from a snapshot, but hides INFO", { "rename-command": "INFO HIDDEN" }, true, false],
  ]
) {
  await serverTest(
    ["redis"],
    `the voters ${isHeld ? "stay" : "can change"} in a Redis that starts ${name}`,
    async () => {
      await using server = await startRedis({ settings });
      const witness = redis(server.url, { proofs: false, driver: ioredis });
      const store = async (key, next) => await witness.swap(key, await witness.read(key, NEVER), next, NEVER);
      await store("billing", textOf({ outage: HOUR }));
      if (hasSnapshot) {
        using client = connect(server.url);
        await client.save();
      }
      await server.stop();
      await server.start();
      await eventually(() => store("billing", textOf({ outage: HOUR, version: 2, notice: true })));
      const change = () => store("billing", textOf({ outage: HOUR }));
      if (!isHeld) return assertEquals(await change(), true);
      await assertRejects(change, Error, "has just started from a snapshot");
      for (const other of [{ version: 2, ended: ["1"] }, { sets: [] }]) {
        assertEquals(await store("billing", textOf({ outage: HOUR, ...other })), true);
      }
      for (const text of ["claimed", "done"]) assertEquals(await store("billing/jobs/a", text), true);
      await eventually(() => store("billing", textOf({ outage: 2000 })));
    },
  );
}

await serverTest(
  ["redis"],
  "an evicting Redis keeps finished jobs, and refuses new ones until it is cured",
  async () => {
    const old = await loadRelease(LAST_RELEASE.commit, "api/democracy", "jobs/mod", "witness/mod");
    const settings = { ...DURABLE_REDIS, maxmemory: "64mb", "maxmemory-policy": "allkeys-lru" };
    await using server = await startRedis({ settings });
    const [runs, driver] = [[], { proofs: false, driver: ioredis }];
    const job = (name) => [name, () => void runs.push(name)];
    {
      await using before = new old.Democracy({ ...OPTIONS, witness: old.redis(server.url, driver), isolation: "none" });
      await old.runOnce(before, ...job("first"));
      const { promise: isOver, resolve: end } = Promise.withResolvers();
      const running = old.runOnce(before, "running", () => (runs.push("running"), isOver));
      await until("the old member runs it", () => runs.length === 2);
      await using waiter = new Democracy({ ...OPTIONS, witness: redis(server.url, driver) });
      const waiting = runOnce(waiter, ...job("running"));
      await until("the new member waits", () => Boolean(waiter.elections()["job:running"]));
      end();
      await Promise.all([running, waiting]);
    }
    await using member = new Democracy({ ...OPTIONS, witness: redis(server.url, driver) });
    await runOnce(member, ...job("first"));
    const { message } = await assertRejects(() => runOnce(member, ...job("second")), JobError);
    assertMatch(message, /^Cannot run the job "second" once: its Redis evicts/u);
    assertEquals(runs, ["first", "running"]);
    using client = connect(server.url);
    await client.config(.../CONFIG (SET [\w-]+ [\w-]+)/u.exec(message)[1].split(" "));
    for (const name of ["first", "second"]) await runOnce(member, ...job(name));
    assertEquals(runs, ["first", "running", "second"]);
  },
  await whyNoHistory(),
);
