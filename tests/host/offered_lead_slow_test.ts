/** A leader whose `lead()` was cut short hands over to a member that waits, in virtual time. */

import { assert, assertEquals } from "@std/assert";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../support/harness/logged.ts";

const ignore = () => {};
const aborted = ({ signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve));
const fail = () => Promise.reject(new Error("The connection was reset"));

/** The first member calls `lead(work)` once and loses the lead. It wins again, because its successor closes. */
async function winAgain(network, work, { options, third: prepare = ignore } = {}) {
  const { warnings, logger } = logged(["warn"]);
  const [first, second, third] = network.cluster(3, { logger, ...options });
  await network.until(() => first.isLeader());
  await network.advance(2000);
  prepare(third);
  first.lead(work).catch(ignore);
  await network.advance(100);
  await first.resign();
  await network.advance(5000);
  await second.close();
  await network.until(() => first.isLeader());
  return { first, third, warnings };
}

for (const [ending, work] of Object.entries({ "has thrown": fail, "has ended with its lead": aborted })) {
  for (const method of ["lead", "whileLeading"]) {
    Deno.test(`a leader whose work ${ending} hands over to a member in ${method}()`, async () => {
      await using network = memoryNetwork();
      const { third, warnings } = await winAgain(network, work, { third: (member) => member[method](aborted) });
      await network.advance(1100);
      const { token } = third;
      assert(token !== null);
      await network.advance(45_000);
      assertEquals([third.token, warnings], [token, []]);
    });
  }
}

Deno.test("the leader stays while nobody waits, and hands over once somebody does", async () => {
  await using network = memoryNetwork();
  const { first, third, warnings } = await winAgain(network, fail);
  const { token } = first;
  await network.advance(45_000);
  assertEquals([first.token, warnings], [token, []]);
  void third.lead(aborted);
  await network.advance(10_100);
  assert(third.isLeader());
});

Deno.test("the lead is offered if the aborted work ends only after the next win", async () => {
  await using network = memoryNetwork();
  const slow = (lead) => aborted(lead).then(() => network.sleep(15_000));
  const { first, third } = await winAgain(network, slow, { third: (member) => member.lead(aborted) });
  await network.advance(3000);
  assert(first.isLeader());
  await network.advance(10_000);
  assert(third.isLeader());
});

Deno.test("a call that is cancelled before its work begins does not end the offers", async () => {
  await using network = memoryNetwork();
  const { first, third } = await winAgain(network, fail, { third: (member) => member.lead(aborted) });
  await first.lead(ignore, { signal: AbortSignal.abort() }).catch(ignore);
  await network.advance(1100);
  assert(third.isLeader());
});

const STAYS = {
  "its work had finished": { work: ignore },
  "it has preempt": { work: fail, options: { preempt: true } },
  "it has called lead() again": { work: fail, next: (first) => first.lead(ignore) },
};
for (const [name, { work, options, next = ignore }] of Object.entries(STAYS)) {
  Deno.test(`the leader stays, and nobody warns, if ${name}`, async () => {
    await using network = memoryNetwork();
    const { first, warnings } = await winAgain(network, work, { options, third: (each) => each.whileLeading(ignore) });
    const { token } = first;
    next(first);
    await network.advance(45_000);
    assertEquals([first.token, warnings], [token, []]);
  });
}
