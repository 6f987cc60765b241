/** Why a schedule is overdue. */

import { assertEquals } from "@std/assert";
import { jobAdmin, jobsOf, schedule } from "../../src/jobs/mod.ts";
import { Firings } from "../../src/jobs/rules/firings.ts";
import { overdueReason } from "../../src/jobs/rules/overdue.ts";
import { Starts } from "../../src/jobs/rules/starts.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { quiet } from "../../support/harness/members.ts";

const timeOf = (text) => Date.parse(`2030-01-01T${text}Z`);
const runOf = (at, start, fields) => ({
  last: { at: timeOf(at), startedAt: timeOf(start), attempt: 1, duration: null, outcome: "running", ...fields },
});
const triggered = (time) => ({ ...runOf(time, time), trigger: timeOf(time) });
const ended = (at, start) => runOf(at, start, { outcome: "succeeded", duration: 1000 });

/** Each row has the pattern, the record, the last time at which the first reason holds, and the reasons. */
const ROWS = {
  "a run that began on time": ["* * * * *", runOf("09:00", "09:00"), "09:01:10", "catching-up", "hung"],
  "a late run": ["* * * * *", runOf("09:00", "09:10:59.500"), "09:12:09.500", "catching-up", "hung"],
  "a late run of an interval": ["@every 1m", runOf("09:00", "09:10:59"), "09:12:09", "catching-up", "hung"],
  "a trigger just before a firing": ["* * * * *", triggered("09:00:59"), "09:02:09", undefined, "hung"],
  "a trigger before the day's first firing": ["*/5 9-17 * * *", triggered("08:58"), "09:03:10", undefined, "hung"],
  "a trigger within a backlog": ["* * * * *", triggered("09:10"), "09:11:10", "catching-up", "hung", true],
  "a late run in the night": ["* 9 * * *", runOf("09:00", "22:00"), "22:01:10", "catching-up", "hung"],
  "the firing before a long gap": ["* 1,9 * * *", runOf("01:59", "09:05"), "09:06:10", "catching-up", "hung"],
  "a run that has overrun and ended": ["0 * * * *", ended("09:00", "10:30"), "11:05", undefined, "unattended"],
  "a skip that was logged": [
    "0 * * * *",
    { ...ended("01:00", "01:00"), reported: timeOf("10:00") },
    "11:05",
    undefined,
    "unattended",
  ],
  "the time between two late runs": ["0 * * * *", ended("01:00", "10:30"), "10:30:11", "catching-up", undefined, true],
};

for (const [name, [pattern, record, until, first, second, needsEachFiring = false]] of Object.entries(ROWS)) {
  Deno.test(`${name} is ${first ?? "plainly overdue"}, and then ${second ?? "plainly overdue"}`, () => {
    const job = { starts: new Starts(new Firings(pattern, "UTC"), "a", 0), needsEachFiring, isDeclared: false };
    const reasonAt = (now) => overdueReason({ plan: {}, ...record }, { ...job, overdueSince: timeOf("09:01") }, now);
    assertEquals([reasonAt(timeOf(until)), reasonAt(timeOf(until) + 1)], [first, second]);
  });
}

Deno.test("an overdue job is unattended only once neither the listing member nor a peer declares it", async () => {
  await using network = memoryNetwork();
  const witness = Object.assign(network.witness(), { jobs: network.witness() });
  const [worker, web] = network.cluster(3, { cluster: "shop", witness, logger: quiet });
  let isReadOnly = false;
  const store = {
    read: (...args) => witness.jobs.read(...args),
    swap: (...args) => isReadOnly ? Promise.reject(new Error("read-only")) : witness.jobs.swap(...args),
  };
  const job = schedule(worker, "a", "* * * * *", () => {}, { store });
  await network.advance(90_000);
  isReadOnly = true;
  await network.advance(600_000);
  const reasons = async () => {
    const lists = Promise.all([worker, web].map((member) => jobAdmin(member).list()));
    await network.advance(1000);
    return (await lists).map(([{ overdueSince, overdueReason }]) => overdueSince && overdueReason);
  };
  assertEquals([...await reasons(), jobsOf(worker)[0].overdueReason], [undefined, undefined, undefined]);
  void job.stop();
  await network.advance(60_000);
  assertEquals(await reasons(), ["unattended", "unattended"]);
});
