/** The requests for fencing tokens, in virtual time. */

import { assertEquals } from "@std/assert";
import { Minter, Minting } from "../../src/host/minting.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";

/** A `fencing` that the test answers through `calls`. The clock's jitter shortens nothing. */
function stage({ timeout = 1000, mintTimeout } = {}) {
  const clock = Object.assign(new VirtualClock(1), { jitter: () => 1 });
  const [calls, tokens, failures] = [[], [], []];
  const mint = (request) => new Promise((resolve, reject) => calls.push({ resolve, reject, ...request }));
  const minter = new Minter({ mint, mintTimeout }, timeout, clock, () => {});
  const newMinting = () =>
    new Minting(minter, { id: "a", election: "mail" }, {
      onToken: (term, token) => tokens.push([term, token]),
      onFailure: (term, error, aside) => failures.push({ term, error, aside, at: clock.now() }),
      onChange() {},
    });
  const minting = newMinting();
  const run = (ms = 0, look = () => false) => clock.run(ms, look);
  /** Requests a token, lets `answer` end the call, and returns how long the request took. */
  const request = async (term, answer = () => {}) => {
    const from = clock.now();
    void minting.request(term);
    await run();
    answer(calls.at(-1));
    await run(1e6, () => minting.term === undefined);
    return clock.now() - from;
  };
  return { clock, calls, tokens, failures, minting, newMinting, run, request };
}

const refuse = ({ reject }) => reject(new Error("refused"));

Deno.test("only a safe integer of at least the term counts as a token", async () => {
  const { calls, tokens, failures, request } = stage();
  for (const token of [7, 8, 6, 7.5, 2 ** 53, "9", undefined]) await request(7, ({ resolve }) => resolve(token));
  assertEquals([calls[0].id, calls[0].election, calls[0].term], ["a", "mail", 7]);
  assertEquals(tokens, [[7, 7], [7, 8]]);
  assertEquals(failures.map(({ term, error }) => [term, error.name]), Array(5).fill([7, "RangeError"]));
});

Deno.test("a request that is replaced, cancelled or stopped is aborted, and its answer is ignored", async () => {
  const { calls, tokens, failures, minting, run } = stage();
  for (const term of [1, 2, null, 3]) {
    void minting.request(term);
    await run();
    assertEquals(minting.term, term ?? undefined);
  }
  assertEquals(calls.map(({ signal }) => signal.aborted), [true, true, false]);
  minting.stop();
  for (const { resolve } of calls) resolve(9);
  await run(60_000);
  assertEquals([calls[2].signal.aborted, tokens, failures], [true, [], []]);
});

Deno.test("the deadline is five timeouts and at least 5 s, unless the fencing has its own", async () => {
  const options = [{ timeout: 999 }, { timeout: 1001 }, { mintTimeout: 300 }, { mintTimeout: 90_000 }];
  assertEquals(await Promise.all(options.map((each) => stage(each).request(1))), [5000, 5005, 300, 90_000]);
});

Deno.test("failures in a row double the deadline and the time aside, until a token comes", async () => {
  const { failures, minting, request } = stage();
  const deadlines = [];
  for (let term = 1; term <= 5; term++) deadlines.push(await request(term));
  await request(6, ({ resolve }) => resolve(6));
  assertEquals(minting.failure, undefined);
  deadlines.push(await request(7));
  assertEquals(deadlines, [5000, 10_000, 20_000, 40_000, 60_000, 5000]);
  assertEquals(failures.map(({ aside }) => aside), [4000, 8000, 16_000, 30_000, 30_000, 4000]);
});

Deno.test("a failure demotes for 30 s to 8 min, after which the usual deadline applies", async () => {
  const { clock, minting, run, request } = stage();
  for (const seconds of [30, 60, 120, 240, 480, 480]) {
    await request(1, refuse);
    const from = clock.now();
    assertEquals(minting.failure?.text, "refused");
    await run(1e6, () => minting.failure === undefined);
    assertEquals(clock.now() - from, seconds * 1000);
  }
  assertEquals(await request(1), 5000);
});

Deno.test("eight requests run at once, and a queued one lasts while those ahead of it are answered", async () => {
  const { calls, tokens, failures, newMinting, run } = stage();
  for (let term = 1; term <= 9; term++) void newMinting().request(term);
  await run(4000);
  assertEquals(calls.length, 8);
  calls[0].resolve(1);
  await run(10_000);
  assertEquals([tokens, failures.map(({ at }) => at)], [[[1, 1]], [...Array(7).fill(5000), 9000]]);
});
