import { assertEquals } from "@std/assert";
import { EVERY_TEN_MINUTES, WarningLimiter, warnOnceTo } from "../../src/base/log/warning_limiter.ts";
import { LIMITS } from "../../src/base/limits.ts";

Deno.test("a warning is allowed at once, and again ten minutes after the last one that was allowed", () => {
  const limit = new WarningLimiter(EVERY_TEN_MINUTES);
  const times = [0, 1, 599_999, 600_000, 600_001, 1_199_999, 1_300_000, 1_800_000];
  assertEquals(times.filter((now) => limit.allows(now)), [0, 600_000, 1_300_000]);
});

Deno.test("a problem is over once, a quiet period after its last occurrence", () => {
  const limiter = new WarningLimiter({ quietPeriod: 10, restartsOnRepeat: true });
  const overAt: number[] = [];
  let now = 0;
  for (; now < 40; now++) {
    if (now <= 15) limiter.allows(now, "a", () => overAt.push(now));
    limiter.expire(now);
  }
  assertEquals(overAt, [25]);
});

Deno.test("each text is a warning once, and only the oldest is forgotten when there are too many", () => {
  const lines: unknown[] = [];
  const warn = warnOnceTo((...line) => lines.push(line));
  const texts = Array.from({ length: LIMITS.recentProblems }, (_, index) => `text ${index}`);
  for (const text of [...texts, ...texts, "further", texts[1], texts[0]]) warn(text);
  assertEquals(lines, [...texts, "further", texts[0]].map((text) => ["warn", "configuration", text]));
});
