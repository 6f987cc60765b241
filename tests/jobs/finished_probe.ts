/** Fails if a member keeps the work of a finished `runOnce`, or lists one that it has removed. */

import { assertEquals } from "@std/assert";
import { jobAdmin, jobsOf, runOnce } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { heapUsed } from "../../support/harness/heap.ts";

await using fake = new FakeDemocracy({ logger: { debug() {}, info() {}, warn() {}, error() {} } });
const works = ["failed", "lost", "succeeded"].map((name) => {
  const stop = new AbortController();
  const work = (): unknown =>
    name === "failed" ? Promise.reject(new Error("no disk")) : name === "lost" && stop.abort();
  runOnce(fake, name, work, { signal: stop.signal }).catch(() => {});
  return new WeakRef(work);
});
await fake.advance(120_000);
heapUsed();
assertEquals(works.map((work) => work.deref()), [undefined, undefined, undefined]);
assertEquals(jobsOf(fake).map(({ last }) => last?.outcome), ["failed", "lost", "succeeded"]);
await jobAdmin(fake).remove("succeeded");
assertEquals(jobsOf(fake).map(({ name }) => name), ["failed", "lost"]);
