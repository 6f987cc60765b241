import { assert, assertEquals } from "@std/assert";
import { Backoff, doubled } from "../../src/base/backoff.ts";

Deno.test("delays double up to the maximum, with jitter over their upper half", () => {
  for (let round = 0; round < 200; round++) {
    const backoff = new Backoff(100, 1000);
    for (const wait of [100, 200, 400, 800, 1000, 1000]) {
      const next = backoff.next();
      assert(
        next >= wait / 2 && next <= wait,
        `a wait of ${wait} ms should be from ${wait / 2} to ${wait}, got ${next}`,
      );
    }
  }
});

Deno.test("a requested delay is honored even above the maximum", () => {
  const backoff = new Backoff(100, 1000);
  assert(backoff.next(5000) === 5000, "the server's retry delay should win");
  backoff.reset();
  assert(backoff.next() <= 100, "a success should reset the delay");
});

Deno.test("a doubled delay has no jitter, and stays at its limit however often it is doubled", () => {
  assertEquals([0, 1, 2, 3, 5000].map((times) => doubled(20, times, 100)), [20, 40, 80, 100, 100]);
  assertEquals(doubled(20, 5), 640);
});
