import { assertEquals } from "@std/assert";
import { StandAside } from "../../src/host/work/stand_aside.ts";

Deno.test("the time aside doubles up to its limit, in whole ms, and starts anew after a reset", () => {
  const aside = new StandAside(101, 300, { now: () => 0, jitter: () => 0 });
  assertEquals([aside.fail(), aside.fail(), aside.fail(), aside.fail()], [51, 101, 150, 150]);
  assertEquals(aside.failures, 4);
  aside.reset();
  assertEquals([aside.failures, aside.fail()], [0, 51]);
});

Deno.test("exact times have no jitter, and the latest failure is kept with the end of its time", () => {
  let now = 7;
  const aside = StandAside.exact(100, 300, { now: () => now });
  assertEquals([aside.failedAt, aside.endsAt], [-Infinity, -Infinity]);
  assertEquals([aside.fail(), aside.fail()], [100, 200]);
  now = 1000;
  assertEquals([aside.failedAt, aside.endsAt], [7, 207]);
  assertEquals([aside.fail(), aside.endsAt], [300, 1300]);
});
