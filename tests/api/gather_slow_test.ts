/** The option `gather` of `spread`, through outages, crashes and deploys in virtual time. */

import { assertEquals, assertGreaterOrEqual, assertLessOrEqual } from "@std/assert";
import { GATHER, GATHERED, ORDERS, Replicas } from "./replicas.ts";

const DELAYS = {
  "the witness is away"(replicas) {
    replicas.witness.set({ away: true });
    void replicas.network.sleep(2 * GATHER).then(() => replicas.witness.set({ away: false }));
  },
  async "the former replicas have crashed"(replicas) {
    await replicas.joinAll(3, 2000, [["mail"]]);
    for (const old of replicas.all) await replicas.remove(old, "crash");
  },
};
for (const [cause, delay] of Object.entries(DELAYS)) {
  Deno.test(`replicas start only their share although the time runs out because ${cause}`, async () => {
    await using replicas = new Replicas();
    await delay(replicas);
    await replicas.joinAll(4, 1000, GATHERED);
    assertGreaterOrEqual(await replicas.timeUntilOwned(), GATHER);
    await replicas.network.advance(GATHER);
    assertEquals(replicas.starts(), [12, 12, 12, 12]);
  });
}

/** Each returns the ms that an event takes in a running cluster, to which a replica has just been added. */
const EVENTS = {
  async "a crash"(replicas) {
    await replicas.remove(replicas.all[0], "crash");
    return await replicas.timeUntilOwned();
  },
  async "a rolling deploy"(replicas, call) {
    let vacant = 0;
    for (const old of [...replicas.all]) {
      await replicas.joinAll(1, 1000, call);
      await replicas.remove(old);
      vacant += await replicas.timeUntilOwned();
    }
    return vacant;
  },
  "a scale-up": (replicas) => replicas.timeUntil(() => replicas.owned.at(-1) === 12),
  async "an update"(replicas) {
    await replicas.all.at(-1).spreads[0].update(["refunds"]);
    return await replicas.timeUntil(() => replicas.all.at(-1).started.includes("refunds"));
  },
};
for (const [name, event] of Object.entries(EVENTS)) {
  Deno.test(`${name} is as fast as without the option`, async () => {
    const times = [];
    for (const call of [GATHERED, [ORDERS]]) {
      await using replicas = new Replicas();
      await replicas.joinAll(3, 5000, call);
      await replicas.joinAll(1, 1000, call);
      times.push(await event(replicas, call));
    }
    assertLessOrEqual(times[0], times[1] + 200);
  });
}
