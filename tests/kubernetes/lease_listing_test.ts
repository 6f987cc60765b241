/** What a listing of the jobs costs the API server. */

import { assertEquals, assertRejects } from "@std/assert";
import { Admin } from "../../src/jobs/admin/admin.ts";
import { listJobs, readJobs } from "../../src/jobs/admin/listing.ts";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { StoreClient } from "../../src/jobs/records/client.ts";
import { ApiError } from "../../src/kubernetes/api_error.ts";
import { LeaseStore } from "../../src/kubernetes/lease_store.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { Board } from "../../src/ui/board.ts";
import { quiet } from "../../support/harness/members.ts";
import { memoryLease } from "./memory_lease.ts";

const JOBS = 20;
const { signal } = new AbortController();

/** Returns a Lease with schedules that were declared at time 0, and are due a minute later. */
async function leaseWithJobs() {
  const annotations = {};
  const writable = memoryLease(annotations);
  await using fake = new FakeDemocracy({ cluster: "shop", now: 0, logger: quiet });
  for (let n = 0; n < JOBS; n++) schedule(fake, `job-${n}`, "* * * * *", () => {}, { store: writable });
  await fake.advance(1000);
  const server = { requests: 0, onRequest() {} };
  const request = (call) => {
    server.requests++;
    server.onRequest(call);
    return Promise.resolve({ metadata: { annotations: { ...annotations } } });
  };
  const store = new LeaseStore({ request }, "shop", "app.jobs");
  return { server, store, admin: jobAdmin({ cluster: "shop", store: writable }) };
}

Deno.test("each listing takes one request, and sees the commands before it", async () => {
  const { server, store, admin } = await leaseWithJobs();
  const source = { cluster: "shop", store };
  const listings = [() => jobAdmin(source).list(), () => readJobs(store, "shop", signal)];
  for (const [n, list] of listings.entries()) {
    await admin.pause(`job-${n}`);
    server.requests = 0;
    const jobs = await list();
    assertEquals([jobs.length, jobs.filter(({ isPaused }) => isPaused).length, server.requests], [JOBS, n + 1, 1]);
  }
  server.requests = 0;
  const witness = Object.assign(memoryLease(), { jobs: store });
  const { total, notes } = await new Board({ cluster: "shop", store: witness }).overview("", 0);
  assertEquals([total, notes.map(({ text }) => text), server.requests], [JOBS, ["was paused", "was paused"], 1]);
});

Deno.test("a Lease whose jobs were all removed still shows the commands, in one request", async () => {
  const { server, store, admin } = await leaseWithJobs();
  for (const { name } of await admin.list()) await admin.remove(name);
  const { jobs, log } = await new Admin({ cluster: "shop", store }).list();
  assertEquals([jobs, (await log()).at(-1).verb, server.requests], [[], "remove", 1]);
});

Deno.test("a slow answer makes no job overdue", async () => {
  const { server, store } = await leaseWithJobs();
  let now = 65_000;
  server.onRequest = () => now += 9000;
  const overdue = async () => {
    const { jobs } = await listJobs(StoreClient.withoutMember(store), "shop", () => now, { signal });
    return jobs.filter(({ overdueSince }) => overdueSince !== null).length;
  };
  assertEquals([await overdue(), await overdue()], [0, JOBS]);
});

Deno.test("a listing reports a failed request, and the next one asks again", async () => {
  const { server, store } = await leaseWithJobs();
  const admin = jobAdmin({ cluster: "shop", store });
  server.onRequest = () => {
    server.onRequest = () => {};
    throw new Error("connection refused");
  };
  await assertRejects(() => admin.list(), Error, "Cannot list the jobs: its store fails: connection refused");
  assertEquals((await admin.list()).length, JOBS);
});

Deno.test("a command that the API server forbids is not stored, and one that times out there may be", async () => {
  const { server, store } = await leaseWithJobs();
  for (const [status, mayBeStored] of [[403, false], [504, true]]) {
    server.onRequest = ({ method }) => {
      if (method === "PUT") throw new ApiError(status, "", "no");
    };
    const error = await assertRejects(() => jobAdmin({ cluster: "shop", store }).pause("job-0"));
    assertEquals(error.mayBeStored, mayBeStored, error.message);
  }
});
