/** What an hour of failing watches costs, in virtual time. */

import { assert, assertEquals } from "@std/assert";
import { sleep } from "../../src/base/waits.ts";
import { listWatch } from "../../src/kubernetes/list_watch.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { quiet } from "../../support/harness/members.ts";

const HOUR = 3_600_000;

/**
 * Counts the lists and log lines while each watch fails with the status `code` after `lasts` ms. Every tenth watch
 * differs if `tenth` is "has an event" or "ends normally".
 */
async function costOf({ lasts, code = 502, opens = true, tenth }) {
  const clock = new VirtualClock(1);
  const stop = new AbortController();
  const cost = { lists: 0, warnings: 0, recoveries: 0 };
  let watches = 0;
  const client = {
    request: () => Promise.resolve({ metadata: { resourceVersion: String(++cost.lists) } }),
    async *watch({ signal }, _seconds, onOpen) {
      if (opens) onOpen();
      const kind = ++watches % 10 === 0 && tenth;
      if (kind === "has an event") yield { type: "BOOKMARK" };
      await sleep(lasts, signal, clock);
      if (kind !== "ends normally") yield { type: "ERROR", object: { code } };
    },
  };
  const logger = { ...quiet, warn: () => cost.warnings++, info: () => cost.recoveries++ };
  const ended = Array.fromAsync(listWatch({ client, clock, logger, signal: stop.signal }));
  await clock.run(HOUR, () => false);
  stop.abort();
  await ended;
  return cost;
}

Deno.test("a proxy that breaks every idle watch causes only a few warnings", async () => {
  const { warnings, recoveries } = await costOf({ lasts: 30_000 });
  // A watch outlasts 1, 2, 4, 8 and 16 s.
  assertEquals([warnings, recoveries], [6, 5]);
});

Deno.test("behind that proxy, an event costs one more warning", async () => {
  assertEquals((await costOf({ lasts: 30_000, tenth: "has an event" })).warnings, 6 + 11);
});

Deno.test("after a watch has ended normally, failures are reported as at first", async () => {
  const { warnings } = await costOf({ lasts: 30_000, tenth: "ends normally" });
  assertEquals(warnings, 6 * 12);
});

Deno.test("a watch that the server never accepts is no recovery", async () => {
  const { warnings, recoveries } = await costOf({ lasts: 10_000, opens: false });
  assertEquals([warnings, recoveries], [1, 0]);
});

for (const code of [410, 502]) {
  Deno.test(`lists back off while each watch fails at once with ${code}`, async () => {
    const { lists, recoveries } = await costOf({ lasts: 10, code });
    assert(lists > HOUR / 5000 && lists < HOUR / 2500, `${lists} lists should be 2.5 to 5 s apart`);
    assertEquals(recoveries, 0);
  });
}
