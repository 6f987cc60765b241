import { assert, assertEquals, assertRejects } from "@std/assert";
import { sleep } from "../support/harness/waiting.ts";
import { CallQueue } from "../../src/witness/connection/call_queue.ts";
import { denoKv, type DenoKvClient } from "../../src/witness/deno_kv.ts";
import { mysqlLink } from "../../src/witness/mysql/table.ts";
import { attach, NEVER } from "./support.ts";

const JOB = "billing/jobs/report";

/** An empty database that answers for the keys of jobs only after `released`. */
function slowKv(cluster: string, released: Promise<void>): DenoKvClient {
  return {
    async get([, key]) {
      if (key !== cluster) await released;
      return { value: null, versionstamp: null };
    },
    atomic(): never {
      throw new Error("read-only");
    },
  };
}

Deno.test("queued calls of jobs start in order, and an aborted one never starts", async () => {
  const queue = new CallQueue("Store", { count: 1, patience: 60_000 });
  const [stop, first] = [new AbortController(), Promise.withResolvers<void>()];
  const started: number[] = [];
  const calls = [NEVER, stop.signal, NEVER, NEVER].map((signal, index) =>
    queue.run(JOB, signal, () => (started.push(index), first.promise))
  );
  stop.abort();
  await assertRejects(() => calls[1]!);
  assertEquals(await queue.run("billing", NEVER, () => Promise.resolve(started)), [0]);
  first.reject(new Error("failed"));
  await Promise.allSettled(calls);
  assertEquals(started, [0, 2, 3]);
  assertEquals(await queue.run(JOB, NEVER, () => Promise.resolve("free")), "free");
});

Deno.test("a call that the driver has lost gives up its slot", async () => {
  const [queue, stop] = [new CallQueue("Store", { count: 1, patience: 1 }), new AbortController()];
  const lost = queue.run(JOB, stop.signal, () => new Promise(() => {}));
  const [next] = await Promise.all([queue.run(JOB, NEVER, () => Promise.resolve("next")), sleep(50)]);
  assertEquals(next, "next");
  stop.abort();
  await assertRejects(() => lost);
});

for (const cluster of ["billing", "acme/jobs"]) {
  Deno.test(`denoKv: slow calls of jobs neither delay nor fail those for the record of ${cluster}`, async () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const witness = denoKv(slowKv(cluster, promise), { proofs: false });
    await attach(witness, cluster);
    const reads = Array.from({ length: 40 }, (_, job) => witness.read(`${cluster}/jobs/${job}`, NEVER));
    await sleep(1100);
    const outcome = await Promise.race([witness.read(cluster, NEVER).catch(String), sleep(0).then(() => "late")]);
    resolve();
    await Promise.all([...reads, sleep(0)]);
    assertEquals(outcome, undefined);
  });
}

Deno.test("mysql: a burst of jobs does not connect again and again to a server that refuses", async () => {
  let attempts = 0;
  const { witness } = mysqlLink(() => Promise.reject(new Error(`refused ${++attempts}`)), "app", {});
  const outcomes = await Promise.allSettled(Array.from({ length: 100 }, () => witness.read(JOB, NEVER)));
  assert(outcomes.every(({ status }) => status === "rejected"));
  assertEquals(attempts, 1);
});
