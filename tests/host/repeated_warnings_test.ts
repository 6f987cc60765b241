/** How often a member repeats warnings that no other test counts. */

import { assertEquals } from "@std/assert";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { Waiter } from "../../src/fence/waiter.ts";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../../support/harness/logged.ts";

function loggedMember(network) {
  const { warnings, logger } = logged(["warn"]);
  const [member] = network.cluster(1, () => ({ logger, cluster: "billing" }));
  return { member, warnings };
}

Deno.test("a member warns once of many stores, at the fourth", async () => {
  await using network = memoryNetwork();
  const { member, warnings } = loggedMember(network);
  const counts = [..."abcdef"].map((name) => {
    schedule(member, name, "0 3 * * *", () => {}, { store: network.witness() });
    return warnings.filter((text) => text.startsWith("Many schedules")).length;
  });
  assertEquals(counts, [0, 0, 0, 1, 1, 1]);
});

Deno.test("a member logs each warning of a store once", async () => {
  await using network = memoryNetwork();
  const { member, warnings } = loggedMember(network);
  for (const text of "abab") jobHostOf(member).user.warn(text);
  assertEquals(warnings, [..."ab"]);
});

Deno.test("a fence that stays blocked logs an error every ten minutes", () => {
  const { now: realNow } = SYSTEM_CLOCK;
  const loggedAt = [];
  let now = 0;
  SYSTEM_CLOCK.now = () => now;
  try {
    const identity = { cluster: "billing", log: () => loggedAt.push(now) };
    const waiter = new Waiter({ identity, hasLease: () => true }, new AbortController().signal);
    for (; now < 1_300_000; now += 10_000) waiter.onRival({ pid: 7, remedy: "" });
  } finally {
    SYSTEM_CLOCK.now = realNow;
  }
  assertEquals(loggedAt, [20_000, 620_000, 1_220_000]);
});
