/** How a command that does not join reads the voters' Lease. */

import { assertEquals } from "@std/assert";
import { peekAtLease } from "../../src/cli/witness/outside_store.ts";
import { LeaseWitness } from "../../src/kubernetes/lease_witness.ts";
import { FakeApiServer } from "../kubernetes/fake/api_server.ts";
import { NEVER } from "../witness/support.ts";

Deno.test("a command only gets the Lease, sees each write, and ignores a restored record", async () => {
  await using api = await FakeApiServer.start();
  const [member, reader] = [1, 2].map(() => new LeaseWitness({ ...api.options, name: "app", jobs: "app.jobs" }));
  const peek = peekAtLease(reader);
  const look = async () => {
    api.seen.length = 0;
    return [await peek("shop/app", NEVER), ...api.seen.map(({ method }) => method)];
  };
  assertEquals(await look(), [undefined, "GET"]);
  const [first, second] = [1, 2].map((version) => `{"democracy-witness":1,"version":${version}}`);
  for (const [before, next] of [[undefined, first], [first, second]]) {
    await member.swap("shop/app", before, next, NEVER);
    assertEquals(await look(), [next, "GET"]);
  }
  api.restore("/apis/coordination.k8s.io/v1/namespaces/shop/leases/app");
  assertEquals(await look(), [undefined, "GET"]);
});
