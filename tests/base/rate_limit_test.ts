import { assertEquals } from "@std/assert";
import { WarningLimit } from "../../src/base/rate_limit.ts";

Deno.test("a warning is allowed at once, and again ten minutes after the last one that was allowed", () => {
  const limit = new WarningLimit();
  const times = [0, 1, 599_999, 600_000, 600_001, 1_199_999, 1_300_000, 1_800_000];
  assertEquals(times.filter((now) => limit.allows(now)), [0, 600_000, 1_300_000]);
});
