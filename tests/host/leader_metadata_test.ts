import { assertEquals } from "@std/assert";
import { refreshed } from "../../src/host/roster.ts";

Deno.test("a stranger that takes a removed leader's id does not replace its metadata", () => {
  const leader = { id: "m1", source: "10.0.0.1:7", token: 1, metadata: { url: "old" } };
  const member = { id: "m1", source: leader.source, metadata: { url: "new" } };
  assertEquals(refreshed(leader, member).metadata, member.metadata, "after an update of the leader");
  assertEquals(refreshed(leader, { ...member, source: "10.0.0.9:7" }), leader, "after an update from elsewhere");
});
