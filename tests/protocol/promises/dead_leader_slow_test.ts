/** Promise 7: a dead leader is replaced within a timeout and two round trips. */

import { assertGreater, assertLessOrEqual } from "@std/assert";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { INTERVAL, TIMEOUT } from "./kinds.ts";

/** In ms. It is long enough for one more round trip to miss the bound. */
const ROUND_TRIP = 40;

for (const setUp of ["fixed voters", "a witness"]) {
  for (const size of [3, 5, 10]) {
    Deno.test(`${size} members with ${setUp} replace a leader that dies at any time between heartbeats`, async () => {
      for (let phase = 0; phase < INTERVAL; phase += 10) {
        await using network = memoryNetwork({ seed: phase + 1, delay: ROUND_TRIP / 2 });
        const options = setUp === "a witness" ? { witness: network.witness() } : {};
        const members = network.cluster(size, () => options);
        const leader = () => members.find((member) => member.isLeader());
        await network.advance(6 * TIMEOUT + phase);
        const [token, diedAt] = [leader().token, network.now];
        await network.crash(leader());
        const next = await network.until(leader);
        assertLessOrEqual(network.now - diedAt, TIMEOUT + 2 * ROUND_TRIP, `phase ${phase}`);
        assertGreater(next.token, token);
      }
    });
  }
}
