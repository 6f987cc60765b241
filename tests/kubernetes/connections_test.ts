/** The connections to the API server. The rules that all stores share are tested in `tests/witness`. */

import { assertEquals, assertRejects } from "@std/assert";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { callStore, type Priority } from "../../src/contracts/store_calls.ts";
import type { Witness } from "../../src/contracts/witness.ts";
import { ApiClient } from "../../src/kubernetes/api_client.ts";
import { ApiError } from "../../src/kubernetes/api_error.ts";
import { LeaseWitness } from "../../src/kubernetes/lease_witness.ts";
import { FakeApiServer } from "./fake/api_server.ts";
import { makeCertificate } from "./fake/certificate.ts";

/** A member's witness. With one connection, a slow machine cannot make the pool grow. */
function podAt(api: FakeApiServer, connections = 1) {
  const client = new ApiClient(api.options, { mostConnections: () => connections });
  const witness = new LeaseWitness({ ...api.options, name: "app", jobs: "app.jobs" }, client);
  const closing = new AbortController();
  const user = { timeout: 1000, signal: closing.signal, warn() {} };
  const callsTo = (store: Witness, priority: Priority) => {
    const limits = { ...user, user, priority, clock: SYSTEM_CLOCK };
    return {
      read: (key = "key") => callStore(store, limits, (checked) => checked.read(key)),
      create: (key = "key") => callStore(store, limits, (checked) => checked.swap(key, undefined, "text")),
    };
  };
  return {
    voters: callsTo(witness, "voters"),
    jobs: callsTo(witness.jobs, "job"),
    [Symbol.dispose]: () => closing.abort(),
  };
}

Deno.test("both Leases share a connection, which outlasts a new token but not a new authority", async () => {
  await using api = await FakeApiServer.start();
  using pod = podAt(api);
  assertEquals([await pod.voters.create(), await pod.jobs.create()], [true, true]);
  await api.writeToken("second");
  assertEquals([await pod.voters.read(), api.seen.at(-1)!.token, api.handshakes], ["text", "second", 1]);
  const [path, other] = [`${api.folder}/ca.crt`, makeCertificate().certificate];
  const trusted = await Deno.readTextFile(path);
  await Deno.writeTextFile(path, other);
  await assertRejects(() => pod.voters.read());
  await Deno.writeTextFile(path, trusted);
  assertEquals(await pod.voters.read(), "text");
});

Deno.test("a read is repeated if its kept connection breaks, but only once", async () => {
  await using api = await FakeApiServer.start();
  using pod = podAt(api);
  await pod.voters.create();
  api.fault = () => api.seen.length === 4 ? undefined : "break";
  assertEquals(await pod.voters.read(), "text");
  await assertRejects(() => pod.voters.read());
  assertEquals(api.seen.length, 6);
});

Deno.test("the voters' record does not wait for a silent connection", async () => {
  await using api = await FakeApiServer.start();
  using pod = podAt(api, 4);
  api.fault = () => api.seen.length === 1 ? "hang" : undefined;
  const silent = pod.voters.read().catch(() => "given up");
  assertEquals(await Promise.race([silent, pod.voters.create()]), true);
});

Deno.test("a read is repeated if its kept connection is silent, also where no second one is allowed", async () => {
  await using api = await FakeApiServer.start();
  using pod = podAt(api);
  await pod.jobs.create();
  api.fault = () => api.seen.length === 3 ? "hang" : undefined;
  assertEquals([await pod.jobs.read(), api.seen.length, api.handshakes], ["text", 4, 2]);
});

for (const status of [429, 503]) {
  Deno.test(`Retry-After with ${status} keeps all jobs from the server, and not the voters' record`, async () => {
    await using api = await FakeApiServer.start();
    using pod = podAt(api);
    api.fault = () => api.seen.length === 1 ? { status, body: "Later", retryAfter: 3600 } : undefined;
    for (const key of ["one", "other"]) await assertRejects(() => pod.jobs.read(key), ApiError, "Later");
    // The third request checks the right to create the missing Lease.
    assertEquals([await pod.voters.read(), api.seen.length, api.handshakes], [undefined, 3, 1]);
  });
}

Deno.test("a swap that comes during a batch's read shares its write", async () => {
  await using api = await FakeApiServer.start();
  using pod = podAt(api);
  let later: Promise<boolean> | undefined;
  api.before = () => void (later ??= pod.jobs.create("later"));
  assertEquals([await pod.jobs.create(), await later, api.seen.length], [true, true, 2]);
});
