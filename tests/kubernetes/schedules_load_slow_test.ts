/** What schedules cost the API server, in virtual time. */

import { assertEquals, assertLessOrEqual } from "@std/assert";
import { sleep } from "../../src/base/waits.ts";
import { withTraits } from "../../src/contracts/store_traits.ts";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { StoreClient } from "../../src/jobs/records/client.ts";
import { readHistory } from "../../src/jobs/records/history.ts";
import { ApiError } from "../../src/kubernetes/api_error.ts";
import { LEASE_TRAITS, LeaseStore } from "../../src/kubernetes/lease_store.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { callsOf } from "../../support/harness/calls_of.ts";
import { quiet } from "../../support/harness/members.ts";

/** Returns a way to make stores that share one Lease. */
function storesOnLease(clock, onRequest) {
  let lease = { metadata: { resourceVersion: 0 } };
  const client = {
    async request({ body }) {
      onRequest(body);
      await sleep(10, [], clock);
      if (body === undefined) return lease;
      if (body.metadata.resourceVersion++ !== lease.metadata.resourceVersion) throw new ApiError(409, "Conflict", "");
      return lease = body;
    },
  };
  return () => withTraits(callsOf(new LeaseStore(client, "shop", "app.jobs", clock)), LEASE_TRAITS);
}

for (const size of [1, 3, 10]) {
  Deno.test(`ten firings on ${size} members take at most 60 requests, and add the runs before them to the history`, async () => {
    const network = memoryNetwork();
    const members = network.cluster(size, { cluster: "shop", logger: quiet });
    const { clock, over } = jobHostOf(members[0]);
    let [requests, firings] = [0, 0];
    const newStore = storesOnLease(clock, () => requests++);
    for (const member of members) {
      const store = newStore();
      for (let n = 0; n < 10; n++) {
        schedule(member, `job-${n}`, "* * * * *", () => (firings++, sleep(200 + 300 * n, [], clock)), { store });
      }
    }
    await network.advance(90_000 - clock.wall() % 60_000);
    requests = firings = 0;
    await network.advance(60_000);
    assertEquals(firings, 10);
    assertLessOrEqual(requests, 60);
    const earlier = readHistory(StoreClient.withoutMember(newStore()), "shop", "job-0", null, { signal: over });
    await network.advance(100);
    assertEquals((await earlier).map(({ outcome }) => outcome), ["succeeded"]);
    await Promise.all([...members.map((member) => member.close()), network.advance(20_000)]);
  });
}

Deno.test("a claim that is refused at first leaves no gap in the history", async () => {
  const network = memoryNetwork();
  const [member] = network.cluster(1, { cluster: "shop", logger: quiet });
  const { clock, over } = jobHostOf(member);
  let [refusals, firings] = [0, 0];
  const store = storesOnLease(clock, (body) => {
    if (body !== undefined && refusals-- > 0) throw new ApiError(429, "TooManyRequests", "");
  })();
  schedule(member, "job", "* * * * *", () => firings++, { store });
  await network.advance(90_000 - clock.wall() % 60_000);
  refusals = 1;
  await network.advance(60_000);
  const earlier = readHistory(StoreClient.withoutMember(store), "shop", "job", null, { signal: over });
  await network.advance(100);
  assertEquals([firings, (await earlier).length], [2, 1]);
  await Promise.all([member.close(), network.advance(20_000)]);
});
