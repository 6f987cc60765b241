import { assert, assertEquals, assertGreater, assertMatch, assertThrows } from "@std/assert";
import { leftOf, timingOf } from "../../../../src/cli/exec/shared/timing.ts";
import { BOUNDS, DEFAULTS } from "../../../../src/base/limits.ts";

Deno.test("SIGTERM, grace, SIGKILL and late renewals always fit into a lease", () => {
  for (const [interval, timeout] of [[200, 1000], [100, 1500], [10, 100], [1000, 10_000], [2000, 15_000]] as const) {
    const { grace, margin, period } = timingOf({ interval, timeout });
    const lease = timeout * (1 - DEFAULTS.drift);
    assertGreater(grace, 0);
    assert(grace + margin + 2 * interval + period <= lease, `${interval}/${timeout}`);
  }
});

Deno.test("every timing that fits with a drift of 0.01 is valid and safe with any drift", () => {
  for (const drift of [BOUNDS.drift.min, 0.01, DEFAULTS.drift, BOUNDS.drift.max]) {
    for (const interval of [10, 20, 50, 100, 109, 200, 1000, 5000]) {
      for (let timeout = 3 * interval; timeout <= 10 * interval; timeout += interval / 10) {
        const fullMargin = Math.min(1000, Math.max(50, timeout / 10));
        const longest = Math.floor(timeout * 0.99 - fullMargin - 2.5 * interval);
        if (longest <= 0) continue;
        for (const asked of [undefined, 0, longest]) {
          const { grace, margin, period } = timingOf({ interval, timeout, drift, grace: asked });
          const label = JSON.stringify({ drift, interval, timeout, asked, grace, margin, period });
          const beforeSigterm = timeout * (1 - drift) - margin - grace;
          assert(grace >= 0 && margin >= fullMargin / 2, `there is time to kill: ${label}`);
          assertGreater(beforeSigterm, 2 * interval, `a lost heartbeat causes no SIGTERM: ${label}`);
          assert(period <= interval / 4, `the guard sees every renewal: ${label}`);
          if (drift <= 0.01 && asked !== undefined) assertEquals(grace, asked, label);
        }
      }
    }
  }
});

Deno.test("a timeout of three intervals leaves a grace period, and room for a lost heartbeat", () => {
  assertEquals(timingOf({ interval: 1000, timeout: 3000 }), { grace: 62, margin: 285, period: 62.5 });
});

Deno.test("a grace period that fits only with a smaller drift is shortened, with a warning", () => {
  const warnings: string[] = [];
  const graceOf = (grace?: number, drift?: number): number =>
    timingOf({ interval: 200, timeout: 1000, grace, drift }, (text) => warnings.push(text)).grace;
  assertEquals([graceOf(), graceOf(245), graceOf(390, 0.01), warnings], [122, 245, 390, []]);
  assertEquals(graceOf(390), 245);
  assertMatch(warnings.join(), /from 390 to 245 ms.*--drift/u);
  assertThrows(() => graceOf(100, 0.9), RangeError, '"drift"');
});

Deno.test("a grace period that does not fit is refused, and the message says what would", () => {
  assertThrows(
    () => timingOf({ interval: 200, timeout: 1000, grace: 391 }),
    RangeError,
    '"grace" must be from 0 to 245 ms with "timeout" 1000 and "interval" 200',
  );
  assertEquals(timingOf({ interval: 200, timeout: 1000, grace: 0 }).grace, 0);
  assertThrows(() => timingOf({ interval: 200, timeout: 1000, grace: Number.NaN }), RangeError);
  assertThrows(() => timingOf({ interval: 400, timeout: 1000 }), RangeError, "choose a longer timeout");
});

Deno.test("the stricter clock determines the remaining lease", () => {
  const lease = { until: 1000, wallUntil: 50_000 };
  assertEquals(leftOf(lease, 400, 49_000), 600);
  assertEquals(leftOf(lease, 400, 49_900), 100);
  assertEquals(leftOf({ until: -Infinity, wallUntil: -Infinity }, 0, 0), -Infinity);
});
