/** What follows from the errors of a witness. */

import { assertEquals } from "@std/assert";
import { memoryNetwork } from "../../../src/testing/mod.ts";

Deno.test("an error that quotes the record does not show its key", async () => {
  await using network = memoryNetwork();
  const witness = {
    read: () => Promise.resolve(undefined),
    swap: (_key: string, _expected: unknown, next: string) => Promise.reject(new Error(`Failed query: ${next}`)),
  };
  const member = network.join({ cluster: "billing", source: "10.0.0.1:7000", witness });
  const error = await network.until(() => member.quorum().witness?.error);
  assertEquals(error.slice(error.indexOf('"key"')), '"key":"(hidden)"}');
});

Deno.test("a voter that closes just after an outage records its end, without waiting for the next retry", async () => {
  await using network = memoryNetwork();
  const witness = network.witness();
  const member = network.join({ cluster: "billing", source: "10.0.0.1:7000", witness, outage: 120_000 });
  await network.until(() => member.isLeader());
  witness.set({ away: true });
  await network.advance(40_000);
  const { reads } = witness;
  await network.until(() => witness.reads > reads);
  await network.advance(100);
  witness.set({ away: false });
  await member.close();
  assertEquals(JSON.parse(await witness.read("billing") ?? "").ended.length, 1);
});
