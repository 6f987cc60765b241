import { assert, assertEquals, assertStrictEquals, assertThrows } from "@std/assert";
import { memberOf, partOf, setMember } from "../../src/host/door.ts";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { jobsOf } from "../../src/jobs/mod.ts";
import { startMarked } from "../../src/nestjs/start.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";

Deno.test("each public object leads only to its own part", async () => {
  await using democracy = new FakeDemocracy();
  const member = memberOf(democracy);
  const [election, spread] = [democracy.election("a"), democracy.spread(["b"], { start() {} })];
  assertStrictEquals(partOf(democracy, "election").routes, member.handle.routes);
  assertStrictEquals(partOf(election, "election").routes, member.handleOf("a").routes);
  assertStrictEquals(partOf(spread, "spread").shards().gate("b"), member.handleOf("b").routes.gate());
  assertEquals([memberOf(election), memberOf(spread), partOf(spread, "election").routes], Array(3).fill(undefined));
  assertEquals([democracy, election].map((each) => partOf(each, "spread").shards), [undefined, undefined]);
  for (const other of [undefined, null, "a", {}, { ...democracy }]) {
    assertEquals([memberOf(other), partOf(other, "election"), jobHostOf(other)], Array(3).fill(undefined));
  }
});

Deno.test("a member of another release is refused", () => {
  const democracy = {};
  setMember(democracy, { release: "99.0.0" });
  assertThrows(() => memberOf(democracy), TypeError, "The Democracy comes from 99.0.0");
  assertThrows(() => partOf(democracy, "election"), TypeError, "The election comes from 99.0.0");
});

Deno.test("an automatic mock counts as a member without jobs", async () => {
  const mock = new Proxy({}, { get: () => () => {} });
  assert(memberOf(mock));
  assertEquals(jobsOf(mock), []);
  await startMarked(mock, [], {});
});
