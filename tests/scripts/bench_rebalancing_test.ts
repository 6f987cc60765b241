/** The wait of `deno task bench --schedules` for the end of the rebalancing, in virtual time. */

import { assertEquals, assertLess, assertRejects } from "@std/assert";
import { QUIET, untilRebalanced } from "../../scripts/bench/schedules/rebalancing.ts";

const WITHIN = 100_000;

/** Waits for members whose leads are `ledAt(time)`, and who have each won `electedAt(time)`. */
async function wait(ledAt, electedAt = () => 0) {
  let time = 0;
  const changedAt = await untilRebalanced({
    schedules: 900,
    quiet: QUIET,
    within: WITHIN,
    look: () => Promise.resolve(ledAt(time).map((led) => ({ led, elected: electedAt(time) }))),
    now: () => time,
    sleep: (ms) => Promise.resolve(void (time += ms)),
  });
  return { changedAt, time };
}

Deno.test("the benchmark waits for a last move that comes ten seconds after the others", async () => {
  const { changedAt, time } = await wait((time) => time < 10_000 ? [301, 299, 300] : [300, 300, 300]);
  assertEquals(changedAt, 10_000);
  assertLess(time, changedAt + QUIET + 1000);
});

Deno.test("the benchmark waits for a rebalancing that begins late", async () => {
  assertEquals((await wait((time) => time < 30_000 ? [900, 0, 0] : [288, 315, 297])).changedAt, 30_000);
});

Deno.test("the benchmark waits for a vacant lead", async () => {
  assertEquals((await wait((time) => [300, 300, time < 30_000 ? 299 : 300])).changedAt, 30_000);
});

Deno.test("the benchmark fails if leads keep changing, even if the shares stay the same", async () => {
  const message = `did not end within ${WITHIN} ms: the members lead 300, 300, 300 of 900`;
  await assertRejects(() => wait(() => [300, 300, 300], (time) => time), Error, message);
});
