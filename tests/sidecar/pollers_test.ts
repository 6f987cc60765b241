/** How long a hand-over waits for the clients that poll a sidecar. In virtual time. */

import { assertAlmostEquals } from "@std/assert";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { Pollers } from "../../src/sidecar/pollers.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";

/** Each poll is a time, a client and whether it is told that it leads. Returns when a hand-over at `from` goes on. */
async function endOfWait(from, polls) {
  const clock = new VirtualClock(1);
  const start = clock.now();
  Object.assign(SYSTEM_CLOCK, { now: () => clock.now(), after: (ms, run) => clock.after(ms, run) });
  const pollers = new Pollers();
  let end;
  for (const [at, client, leads = at < from] of polls) clock.after(at, () => pollers.note(client, leads));
  clock.after(from, () => pollers.done(5000).then(() => end = clock.now() - start));
  await clock.run(60_000, () => end !== undefined);
  return end;
}

const CROWD = Array.from({ length: 64 }, (_, index) => [1050, `other-${index}`]);

for (
  const [name, from, polls, end] of [
    ["nobody polls", 100, [], 100],
    ["a client has asked only once", 100, [[0, "a"]], 100],
    ["the client was told that it does not lead", 1100, [[0, "a"], [1000, "a", false]], 1100],
    ["the client asks again", 1100, [[0, "a"], [1000, "a"], [2200, "a"]], 2200],
    ["the client is silent for twice its longest pause", 1200, [[0, "a"], [1000, "a"], [1100, "a"]], 3100],
    ["the client is silent for the limit", 4100, [[0, "a"], [4000, "a"]], 9000],
    ["a former standby is silent in its first step", 300, [[0, "a", false], [200, "a"]], 5200],
    ["another client asks first", 1100, [[0, "a"], [900, "b"], [1000, "a"], [1200, "b"], [2000, "a"]], 2000],
    ["64 newer clients have displaced it", 1100, [[0, "a"], [1000, "a"], ...CROWD], 1100],
  ]
) {
  Deno.test(`if ${name}, a hand-over at ${from} ms goes on at ${end} ms`, async () => {
    assertAlmostEquals(await endOfWait(from, polls), end, 5);
  });
}
