/** Tests when `/healthz` calls the election's loop stalled. */

import { assertEquals } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { Pulse } from "../../src/sidecar/pulse.ts";
import { quiet } from "../../support/harness/members.ts";
import { until } from "../../support/harness/waiting.ts";

Deno.test("a member that waits for its first discovery is alive, until it closes", async () => {
  const peers = { watch: () => ({ [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }) }) };
  await using democracy = new Democracy({
    source: "127.0.0.1:0",
    peers,
    clusterSize: 3,
    broadcast: false,
    logger: quiet,
  });
  await democracy.ready;
  const stats = democracy.stats.bind(democracy);
  let checks = 0;
  democracy.stats = () => (checks++, stats());
  const pulse = new Pulse(democracy, 1000);
  try {
    await until("the loop has been checked four times", () => checks >= 4);
    assertEquals(pulse.alive(), true);
    await democracy.close();
    await until("the loop counts as stalled", () => !pulse.alive());
  } finally {
    pulse.stop();
  }
});
