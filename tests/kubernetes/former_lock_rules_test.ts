/** When a call to the witness is answered beside a former lock of 15 s, in virtual time. */

import { assertEquals, assertMatch, assertNotEquals } from "@std/assert";
import { callStore } from "../../src/contracts/store_calls.ts";
import { FormerLock } from "../../src/kubernetes/former_lock/former_lock.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { LockServer } from "./fake/lock_server.ts";

const MEMBERS = "democracy/shop/app";
const OLD = { holderIdentity: "old-0", leaseDurationSeconds: 15 };

/** Each request takes 10 ms. `record` is what the lock says at first. */
function stage(record, { duration = 15_000, onlyRenews = false } = {}) {
  const [clock, server] = [new VirtualClock(1), new LockServer("lease")];
  if (record !== undefined) server.record = record;
  const request = (request) => new Promise((resolve) => clock.after(10, resolve)).then(() => server.serve(request));
  const witness = { read: () => Promise.resolve("answered"), swap: () => Promise.resolve("answered") };
  const options = { name: "app", namespace: "shop", formerLock: { kind: "lease", name: "old", duration }, onlyRenews };
  const lock = new FormerLock(witness, { request }, options, clock);
  const pass = (ms) => clock.run(ms, () => {});
  /** Resolves with the witness's answer, or with the reason why it was not asked. */
  const outcomeOf = async (call) => {
    let outcome;
    call.then((answer) => outcome = answer, ({ message }) => outcome = message);
    return await clock.run(1000, () => outcome);
  };
  const { signal } = new AbortController();
  return { server, lock, clock, signal, pass, outcomeOf, read: () => outcomeOf(lock.read("app", signal)) };
}

Deno.test("each read and swap first renews the lock, visibly even within one second", async () => {
  const { server, lock, signal, outcomeOf, read } = stage({ holderIdentity: MEMBERS, leaseTransitions: 4 });
  assertEquals([await read(), server.record.leaseTransitions], ["answered", 5]);
  assertEquals([await outcomeOf(lock.swap("app", "a", "b", signal)), server.record.leaseTransitions], ["answered", 6]);
});

Deno.test("a call does not count on a renewal that was under way before it", async () => {
  const { server, lock, signal, pass, read } = stage({ holderIdentity: MEMBERS });
  await read();
  void lock.read("app", signal);
  await pass(5);
  assertEquals([await read(), server.record.leaseTransitions], ["answered", 3]);
});

Deno.test("a call does not count on a later renewal that has failed", async () => {
  const { server, lock, signal, outcomeOf, read } = stage({ holderIdentity: MEMBERS });
  await read();
  const { length } = server.requests;
  server.refuses = () => server.requests.length > length + 1 && 500;
  const outcomes = await outcomeOf(Promise.allSettled([1, 2, 3].map(() => lock.read("app", signal))));
  assertEquals(outcomes.map(({ status }) => status), ["fulfilled", "rejected", "rejected"]);
});

Deno.test("a renewal that meets an old pod's write does not count", async () => {
  const { server, read } = stage({ holderIdentity: MEMBERS });
  await read();
  server.record = OLD;
  assertMatch(await read(), /which the old pod "old-0" holds/u);
});

Deno.test("the duration is rounded up, and another member's longer one is kept", async () => {
  for (const [shown, written] of [[1, 16], [60, 60]]) {
    const { server, read } = stage({ holderIdentity: MEMBERS, leaseDurationSeconds: shown }, { duration: 15_500 });
    await read();
    assertEquals(server.record.leaseDurationSeconds, written);
  }
});

for (const [seconds, wait] of [[15, 22_500], [40, 60_000]]) {
  Deno.test(`an old pod's lock of ${seconds} s is taken ${wait} ms after its last renewal was seen`, async () => {
    const { server, pass, read } = stage({ ...OLD, leaseDurationSeconds: seconds });
    await read();
    await pass(10_000);
    server.record = { ...server.record, renewTime: "2100-01-01T00:00:00Z" };
    await read();
    await pass(wait - 100);
    assertMatch(await read(), /which the old pod "old-0" holds/u);
    await pass(100);
    assertEquals([await read(), server.record.holderIdentity], ["answered", MEMBERS]);
  });
}

Deno.test("a released lock is free, and a deleted one is not", async () => {
  const [released, deleted] = [stage(OLD), stage(OLD)];
  for (const { read } of [released, deleted]) await read();
  released.server.record = { holderIdentity: "" };
  deleted.server.object = undefined;
  assertEquals(await released.read(), "answered");
  assertMatch(await deleted.read(), /which the old pod "old-0" holds/u);
});

Deno.test("a released lock is refused if the old pods would wait for less than its duration", async () => {
  const { server, read } = stage({ ...OLD, leaseDurationSeconds: 10 });
  await read();
  server.record = { holderIdentity: "" };
  assertMatch(await read(), /The old pods wait only 10 s/u);
});

Deno.test("a missing lock is not created beside a silent pod, nor over one that an old pod has just created", async () => {
  const { server, lock, clock, signal, outcomeOf } = stage(undefined);
  const readBeside = (silentPeers) => {
    const limits = { clock, signal, timeout: 1000, user: { silentPeers, warn() {} } };
    return outcomeOf(callStore(lock, limits, (store) => store.read("app")));
  };
  assertMatch(await readBeside(() => ["10.0.0.9:7000"]), /the silent pod at 10.0.0.9:7000 may hold another/u);
  assertNotEquals(await readBeside(() => (server.record = OLD, [])), "answered");
  assertEquals(server.record, OLD);
});

Deno.test("the witness's thread does not take a free lock", async () => {
  assertMatch(await stage({ holderIdentity: "" }, { onlyRenews: true }).read(), /only it may take the former lock/u);
});
