import { assert, assertEquals, assertLess, assertRejects, assertStringIncludes, assertThrows } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { collecting } from "../../support/harness/logged.ts";
import { QUICK } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";
import { JobError, PermissionError, WitnessError } from "../../src/base/errors.ts";
import { LIMITS } from "../../src/base/limits.ts";
import type { Witness } from "../../src/contracts/witness.ts";
import { StoreClient } from "../../src/jobs/records/client.ts";
import { runOnce } from "../../src/jobs/mod.ts";
import { addName } from "../../src/jobs/records/names.ts";
import { withTraits } from "../../src/contracts/store_traits.ts";
import { LEASE_TRAITS } from "../../src/kubernetes/lease_store.ts";
import { withCancel } from "../../src/jobs/records/cancel.ts";
import { lastFiring, roomForRetries, withFiring, withPostponed } from "../../src/jobs/records/firing.ts";
import { formatJob, recordedError } from "../../src/jobs/records/record.ts";
import { jobsLeaseOf } from "../../src/kubernetes/jobs_lease.ts";
import { STORE_LIMITS } from "../../src/kubernetes/limits.ts";
import { kubernetes, kubernetesStore } from "../../src/kubernetes/mod.ts";
import { annotationBytesOf, annotationOf } from "../../src/kubernetes/annotated_lease.ts";
import { checkWitness } from "../../src/testing/mod.ts";
import { FakeApiServer, statusOf } from "./fake/api_server.ts";
import { largestRecord } from "./largest_record.ts";

const LEASES = "/apis/coordination.k8s.io/v1/namespaces/shop/leases";
const JOBS = `${LEASES}/app.jobs`;
const POD = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SERVICE: "app" };
const NOWHERE = { server: "https://127.0.0.1:1" };
const { signal } = new AbortController();

function witnessAt({ options: { server, serviceAccount } }: FakeApiServer, variables = {}): Witness {
  return kubernetes({ server, serviceAccount, environment: { DEMOCRACY_WITNESS: "true", ...POD, ...variables } })
    .witness!;
}

const storeAt = (api: FakeApiServer): Witness => witnessAt(api).jobs!;

Deno.test("the jobs' Lease keeps the contract of a witness, across two clients", async () => {
  await using api = await FakeApiServer.start();
  await checkWitness(storeAt(api), { second: kubernetesStore({ ...api.options, environment: POD }) });
  assertEquals(new Set(api.seen.map(({ path, query }) => `${path}${query}`)), new Set([JOBS]));
});

Deno.test("only a job's write creates its Lease, and a Role without it keeps the voters' record working", async () => {
  await using api = await FakeApiServer.start();
  const witness = witnessAt(api);
  assertEquals(await witness.jobs!.read("key", signal), undefined);
  api.fault = ({ path }) => path === JOBS ? { status: 403, body: statusOf(403, "Forbidden") } : undefined;
  const { message } = await assertRejects(() => witness.jobs!.swap("key", undefined, "a", signal), PermissionError);
  assertStringIncludes(message, 'resourceNames: ["app.jobs"], verbs: ["get", "create", "update"]');
  assertEquals([await witness.swap("key", undefined, "voters", signal), api.get(JOBS)], [true, undefined]);
  api.fault = () => undefined;
  assertEquals(await witness.jobs!.swap("key", undefined, "a", signal), true);
  assertEquals([await witness.read("key", signal), await witness.jobs!.read("key", signal)], ["voters", "a"]);
});

Deno.test("with a Role that lacks the jobs' Lease, a member leads, and its job warns and waits for the right", async () => {
  await using api = await FakeApiServer.start();
  const refusal = statusOf(403, "Forbidden", "is forbidden ".repeat(30));
  api.fault = ({ path }) => path === JOBS ? { status: 403, body: refusal } : undefined;
  const warnings: string[] = [];
  await using member = new Democracy({
    ...QUICK,
    source: "127.0.0.1:0",
    peers: [],
    cluster: "shop/app",
    broadcast: false,
    signals: [],
    witness: witnessAt(api),
    logger: collecting(warnings, ["warn"]),
  });
  let runs = 0;
  const done = runOnce(member, "migrate", () => runs++);
  const rule = 'resourceNames: ["app.jobs"], verbs: ["get", "create", "update"]';
  await until("it leads and names the rule", () => member.isLeader() && warnings.some((text) => text.includes(rule)));
  assertEquals(runs, 0);
  api.fault = () => undefined;
  await done;
  const record = await storeAt(api).read("shop/app/jobs/migrate", signal);
  assertEquals([runs, JSON.parse(record!).last.outcome], [1, "succeeded"]);
});

Deno.test("ten members write all the jobs that a cluster may have at once, and the Lease has room for the largest", async () => {
  await using api = await FakeApiServer.start();
  const stores = Array.from({ length: 10 }, () => storeAt(api));
  const names = Array.from({ length: LIMITS.jobs }, (_, index) => `job-${index}`);
  const swaps = names.map((name, index) => stores[index % 10]!.swap(name, undefined, largestRecord(name), signal));
  swaps.push(stores[0]!.swap("names", undefined, "x".repeat(LIMITS.recordBytes), signal));
  assertEquals(new Set(await Promise.all(swaps)), new Set([true]));
  assertEquals(await Promise.all(names.map((name) => stores[0]!.read(name, signal))), names.map(largestRecord));
  const tokens = LIMITS.jobs * `${annotationOf("")}${Number.MAX_SAFE_INTEGER} ${Number.MAX_SAFE_INTEGER}`.length;
  assertLess(annotationBytesOf(api.get(JOBS)) + tokens, STORE_LIMITS.annotationBytes);
  // A member's write conflicts at most once with that of each other member.
  assertLess(api.requests("write").length, 56);
});

Deno.test("a pod's record with two long errors, one of a postponed retry, fits its share of the Lease", () => {
  const [at, runner, error] = [Date.UTC(2100, 0), "p".repeat(63), recordedError("選".repeat(1000))];
  const last = {
    at,
    startedAt: at,
    duration: 60_000,
    runner,
    attempt: 2,
    token: at,
    outcome: "failed",
    error,
  } as const;
  const plan = {
    pattern: "0 */5 8-18 * * MON-FRI",
    timezone: "America/Los_Angeles",
    since: at,
    jitter: 60_000,
    catchUp: "all",
  } as const;
  const givenUp = Array(roomForRetries(withTraits({}, LEASE_TRAITS)) + 1).fill([at, 3, at, 0, 1]);
  const record = { plan, last, failures: 100, thrown: 2, trigger: at + 1, givenUp };
  const blocked = { ...record, last: { ...last, outcome: "lost" }, used: 3, lostAt: at, blocked: [12, 330] } as const;
  for (const [postponed, latest] of [[record, record], [blocked, record], [record, blocked], [blocked, blocked]]) {
    const both = withFiring(withPostponed(record, lastFiring(postponed)), lastFiring(latest));
    for (const each of [both, withCancel({ ...both, givenUp: givenUp.slice(1) }, both.last, at)]) {
      assertLess(new TextEncoder().encode(formatJob(each)).length, largestRecord("").length);
    }
  }
});

Deno.test("of two swaps of one key in a batch one wins, and a read never joins an earlier request", async () => {
  await using api = await FakeApiServer.start();
  const store = storeAt(api);
  const swaps = ["a", "b"].map((text) => store.swap("key", undefined, text, signal));
  assertEquals(await Promise.all(swaps), [true, false]);
  const before = api.requests("get").length;
  const later = Promise.withResolvers<string | undefined>();
  api.before = () => {
    api.before = () => {};
    later.resolve(store.read("key", signal));
  };
  assertEquals([await store.read("key", signal), await later.promise], ["a", "a"]);
  assertEquals(api.requests("get").length - before, 2);
});

Deno.test("an aborted call leaves its batch, and a request ends once nobody waits for it", async () => {
  await using api = await FakeApiServer.start();
  const store = storeAt(api);
  const [one, other] = [new AbortController(), new AbortController()];
  api.before = () => one.abort(new Error("too late"));
  const kept = store.swap("kept", undefined, "a", signal);
  await assertRejects(() => store.swap("dropped", undefined, "b", one.signal), Error, "too late");
  assertEquals([await kept, await store.read("dropped", signal)], [true, undefined]);
  api.before = () => other.abort(new Error("hung"));
  api.fault = () => "hang";
  await assertRejects(() => store.read("kept", other.signal), Error, "hung");
  api.fault = () => undefined;
  // The hung request would hold this read up for longer than its signal lasts.
  assertEquals(await store.read("kept", AbortSignal.timeout(8000)), "a");
  await assertRejects(() => store.read("kept", other.signal), Error, "hung");
});

Deno.test("a full Lease refuses only the swaps that do not fit", async () => {
  await using api = await FakeApiServer.start();
  const room = annotationOf("small").length + 2;
  const annotations = { x: "x".repeat(STORE_LIMITS.annotationBytes - 1 - room) };
  api.put(JOBS, { metadata: { name: "app.jobs", annotations } });
  const store = storeAt(api);
  const [large, small] = [store.swap("large", undefined, "éa", signal), store.swap("small", undefined, "é", signal)];
  await assertRejects(() => large, WitnessError, "is full");
  assertEquals([await small, annotationBytesOf(api.get(JOBS))], [true, STORE_LIMITS.annotationBytes]);
});

Deno.test("the jobs' Lease is named after the voters', within the limit, unless a variable names it", async () => {
  await using api = await FakeApiServer.start();
  const nameOf = async (variables: Record<string, string>): Promise<string> => {
    await witnessAt(api, variables).jobs!.read("key", signal);
    return api.seen.at(-1)!.path.slice(LEASES.length + 1);
  };
  assertEquals(await nameOf({ DEMOCRACY_WITNESS: "kubernetes:voters" }), "voters.jobs");
  assertEquals(await nameOf({ DEMOCRACY_JOBS_LEASE: ' "cron" ' }), "cron");
  const long = [248, 249, 253].flatMap((length) => ["a", "a.", "a-"].map((part) => "b".padStart(length, part)));
  const names = long.map(jobsLeaseOf);
  assertEquals(new Set(names).size, long.length);
  for (const name of names) assert(name.length <= 253 && /^\w+([.-]\w+)*\.jobs$/u.test(name), name);
  assertThrows(() => witnessAt(api, { DEMOCRACY_JOBS_LEASE: "app" }), TypeError, "another Lease");
  assertThrows(() => witnessAt(api, { DEMOCRACY_JOBS_LEASE: "../x" }), TypeError, '"DEMOCRACY_JOBS_LEASE" must be');
});

Deno.test("kubernetesStore says what is missing or wrong", () => {
  const cases = [
    [{ environment: {} }, "DEMOCRACY_JOBS_LEASE or DEMOCRACY_SERVICE"],
    [{ environment: {}, name: "jobs" }, "POD_NAMESPACE"],
    [{ environment: POD, name: "../secrets" }, '"name" must be'],
    [{ environment: POD, namespace: "a/b" }, '"namespace" must be'],
    [{ environment: POD, lease: "jobs" }, 'unknown option "lease"'],
  ] as const;
  for (const [options, text] of cases) assertThrows(() => kubernetesStore({ ...NOWHERE, ...options }), TypeError, text);
});

const historyOf = (bytes: number): string => '{"democracy-history":'.padEnd(bytes, "1");

Deno.test("histories give way to the records and commands of 200 jobs, and leave room to spare", async () => {
  await using api = await FakeApiServer.start();
  const store = storeAt(api);
  const names = Array.from({ length: 200 }, (_, index) => `job-${index}`);
  const writeHistories = () =>
    Promise.allSettled(names.map((name) => store.swap(`new/${name}`, undefined, historyOf(6000), signal)));
  const refusals = (await writeHistories()).filter((result) => result.status === "rejected");
  assertEquals(refusals.length, 160);
  assert(refusals.every(({ reason }) => reason instanceof WitnessError && reason.message.includes("is full")));
  assertLess(annotationBytesOf(api.get(JOBS)), STORE_LIMITS.annotationBytes - STORE_LIMITS.spareBytes);

  const texts = [
    ...names.map((name) => [name, largestRecord(name)]),
    ...names.slice(0, 100).map((name) => [`command/${name}`, "c".repeat(150)]),
    ["names", "n".repeat(LIMITS.recordBytes)],
    ["commands", "c".repeat(LIMITS.recordBytes)],
  ];
  // In one batch, behind histories that ask for the same room.
  const [, stored] = await Promise.all([
    writeHistories(),
    Promise.all(texts.map(([key, text]) => store.swap(key, undefined, text, signal))),
  ]);
  assertEquals(new Set(stored), new Set([true]));
  assertEquals(await Promise.all(texts.map(([key]) => store.read(key, signal))), texts.map(([, text]) => text));
  assertLess(annotationBytesOf(api.get(JOBS)), STORE_LIMITS.annotationBytes);
});

Deno.test("only the largest histories give way, and none for a text that cannot fit anyway", async () => {
  await using api = await FakeApiServer.start();
  const sizes = { small: 100, large: 3000, middle: 2000 };
  const annotations = Object.fromEntries(
    Object.entries(sizes).map(([key, bytes]) => [annotationOf(key), historyOf(bytes)]),
  );
  const room = STORE_LIMITS.annotationBytes - STORE_LIMITS.spareBytes -
    annotationBytesOf({ metadata: { annotations } });
  // Another program's annotation stays, whatever it looks like.
  api.put(JOBS, { metadata: { name: "app.jobs", annotations: { ...annotations, x: historyOf(room - 1) } } });
  const store = storeAt(api);
  const lengths = () => Promise.all(Object.keys(sizes).map(async (key) => (await store.read(key, signal))?.length));
  await assertRejects(() => store.swap("huge", undefined, "r".repeat(30_000), signal), WitnessError, "is full");
  await assertRejects(() => store.swap("small", historyOf(100), historyOf(101), signal), WitnessError, "is full");
  assertEquals(await store.swap("small", historyOf(100), historyOf(99), signal), true);
  assertEquals(await lengths(), [99, 3000, 2000]);
  assertEquals(await store.swap("record", undefined, "r".repeat(1000), signal), true);
  assertEquals(await lengths(), [99, undefined, 2000]);
  assertEquals(await store.swap("large", undefined, historyOf(1000), signal), true);
});

Deno.test("the jobs' Lease refuses a 201st name", async () => {
  await using api = await FakeApiServer.start();
  const calls = StoreClient.withoutMember(storeAt(api));
  await Promise.all(Array.from({ length: 200 }, (_, index) => addName(calls, "app", `job-${index}`, { signal })));
  await assertRejects(() => addName(calls, "app", "more", { signal }), JobError, "room for 200 jobs");
});
