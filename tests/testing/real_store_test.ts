/** On a fake and on a memory network, memory stands in for the package's stores. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { kubernetes, kubernetesStore } from "../../src/kubernetes/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { local, postgres, redis, s3 } from "../../src/witness/mod.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { FakeApiServer } from "../kubernetes/fake/api_server.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { collecting } from "../../support/harness/logged.ts";
import { mapStore } from "../../support/harness/map_store.ts";

const HOUR = 3_600_000;
const URL = "postgres://127.0.0.1:1/app";
const POD = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SERVICE: "app" };
const filesIn = ({ cwd }) => [...Deno.readDirSync(cwd)];

/** Runs a migration and two hours of a schedule on a fake. */
async function runJobs(store, options) {
  const result = { migrations: 0, firings: 0, warnings: [] };
  await using fake = new FakeDemocracy({ cluster: "billing", logger: collecting(result.warnings), ...options });
  await runOnce(fake, "migrate", () => result.migrations++, { store });
  schedule(fake, "report", "0 * * * *", () => result.firings++, { store });
  await fake.advance(2 * HOUR);
  assertEquals((await jobAdmin(fake).list()).map(({ name }) => name), ["migrate", "report"]);
  return result;
}
const ALL_RAN = { migrations: 1, firings: 2, warnings: [] };

/** Returns how often a migration runs, if one member after the other declares it with one of the stores. */
async function migrationsWith(...stores) {
  await using network = memoryNetwork();
  let runs = 0;
  for (const store of stores) {
    await using member = network.cluster(1)[0];
    let isDone = false;
    runOnce(member, "migrate", () => runs++, { store }).then(() => isDone = true);
    await network.until(() => isDone);
  }
  return runs;
}

Deno.test("a fake runs its jobs in memory, however it gets a real store", async () => {
  using folder = temporaryFolder();
  const options = local("billing", { directory: folder.cwd });
  const { witness } = options;
  const logging = { ...witness, read: (...given) => witness.read(...given) };
  for (const store of [undefined, witness, logging, { ...mapStore(), jobs: witness }]) {
    assertEquals(await runJobs(store, options), ALL_RAN);
  }
  assertEquals(filesIn(folder), []);
});

Deno.test("members of a network form one cluster in memory, if each makes its own witness", async () => {
  using folder = temporaryFolder();
  await using api = await FakeApiServer.start();
  const { server, serviceAccount } = api.options;
  const pod = { server, serviceAccount, environment: POD, witness: true };
  const witnesses = [
    () => local("billing", { directory: folder.cwd }).witness,
    () => postgres(URL),
    () => kubernetes(pod).witness,
    () => kubernetes({ ...pod, formerLock: "lease/old" }).witness,
  ];
  for (const witness of witnesses) {
    await using network = memoryNetwork();
    const members = [1, 2, 3].map((host) =>
      network.join({ cluster: "billing", source: `10.0.0.${host}:7000`, witness: witness() })
    );
    let [runs, done] = [0, 0];
    for (const member of members) runOnce(member, "migrate", () => runs++).then(() => done++);
    await network.until(() => done === 3 && members.every((member) => member.quorum().voters.length === 3));
    assertEquals([runs, members.filter((member) => member.isLeader()).length], [1, 1]);
  }
  assertEquals(await runJobs(kubernetesStore({ ...api.options, environment: POD })), ALL_RAN);
  assertEquals([filesIn(folder), [...api.requests("get"), ...api.requests("write")]], [[], []]);
});

Deno.test("stores share their memory only if they would share their records", async () => {
  const client = () => ({ isOpen: false, eval() {} });
  const [one, bucket] = [client(), { send() {}, config: { serviceId: "S3" } }];
  assertEquals(await migrationsWith(postgres(URL), postgres(URL, { proofs: false })), 1);
  assertEquals(await migrationsWith(redis(one), redis(one)), 1);
  assertEquals(await migrationsWith(postgres(URL), postgres(`${URL}2`), postgres(URL, { table: "other" })), 3);
  assertEquals(await migrationsWith(redis(one), redis(client())), 2);
  assertEquals(await migrationsWith(s3(bucket, { bucket: "one" }), s3(bucket, { bucket: "other" })), 2);
  assertEquals(await migrationsWith(local("a").witness, local("a", { directory: "/other" }).witness), 2);
});

Deno.test("the manual's wrapper lets a test write to a real store", async () => {
  using folder = temporaryFolder();
  const real = local("billing", { directory: folder.cwd }).witness;
  const store = new Function("real", `${await docBlock("js", "const store = { read: real")}; return store;`)(real);
  await using fake = new FakeDemocracy({ cluster: "billing" });
  await runOnce(fake, "migrate", () => {}, { store });
  assert((await jobAdmin({ cluster: "billing", store: real }).history("migrate")).length > 0);
});

Deno.test("the cure in the warning of a record from the future lets the jobs run again", async () => {
  const store = mapStore();
  await runJobs(store);
  const now = (Math.ceil(Date.now() / HOUR) + 0.5) * HOUR;
  const { migrations, firings, warnings } = await runJobs(store, { now });
  assertEquals([migrations, firings], [0, 0]);
  assertMatch(warnings[0], /the time 2100-.*a test.*jobs remove/u);
  for (const name of ["migrate", "report"]) await jobAdmin({ cluster: "billing", store }).remove(name);
  assertEquals(await runJobs(store, { now }), ALL_RAN);
});
