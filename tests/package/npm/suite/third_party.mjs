// The examples of the documentation that need vitest or BullMQ, and the schedule.
import assert from "node:assert/strict";
import { execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import { it } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { FakeDemocracy, memoryNetwork } from "@polis/democracy/testing";
import { importExample, until } from "./support.mjs";

const { consume } = await importExample("consume.mjs");
const { scheduleReport } = await importExample("schedule.mjs");

const EXAMPLES = join(import.meta.dirname, "examples");

/** Runs a recipe on three members, across a partition: two jobs on each leader, none elsewhere. */
async function assertJobsFollowTheLead(start, addJob) {
  const network = memoryNetwork();
  const members = network.cluster(3);
  let jobs = [];
  let works = 0;
  const running = members.map((member) => {
    const whileLeading = member.whileLeading.bind(member);
    member.whileLeading = (work) =>
      whileLeading((lead) => {
        works++;
        return work(lead).finally(() => works--);
      });
    return start(member, ({ token }) => void jobs.push(`${member.id} ${token}`));
  });
  try {
    for (const leader of members.slice(0, 2)) {
      await network.until(() => leader.isLeader());
      await until(() => works === 1, "the former leader's work to end");
      jobs = [];
      await addJob();
      await addJob();
      await until(() => jobs.length >= 2, `two jobs on ${leader.id}`);
      assert.deepEqual([...new Set(jobs)], [`${leader.id} ${leader.token}`]);
      network.partition([leader]);
    }
  } finally {
    await network.close();
    await Promise.all(running);
  }
}

/** Closes a leader in the middle of a job, as `signals` does. `start` runs the recipe, and causes one job. */
async function assertFinishesJob(start) {
  const fake = new FakeDemocracy({ patience: 300_000 });
  const steps = [];
  fake.on("resigned", () => steps.push("resigned"));
  await fake.elect();
  let closed;
  const running = start(fake, async () => {
    steps.push("began");
    await until(() => closed !== undefined, "the member to begin to close");
    await sleep(50);
    steps.push("ended");
  });
  await until(() => steps.length > 0, "a job");
  await (closed = fake.close());
  await running;
  assert.deepEqual(steps, ["began", "ended", "resigned"]);
}

/** Interrupts a job that obeys its signal. The next lead gets that job, a bad one and a good one. */
async function assertLosesNoJob(queue, connection) {
  const fake = new FakeDemocracy({ patience: 300_000 });
  const jobs = await queue.addBulk(["interrupted", "bad", "good"].map((name) => ({ name, data: {} })));
  const begun = [];
  let isSent = false;
  const running = consume(fake, queue.name, connection, async ({ name }, { token, signal }) => {
    begun.push(`${name} ${token}`);
    await sleep(token === 1 ? 300_000 : 10, undefined, { signal });
    if (name === "bad") throw new Error("no such address");
    isSent = name === "good";
    return "sent";
  });
  try {
    await fake.elect();
    await until(() => begun.length > 0, "a job");
    await fake.resign();
    await fake.elect();
    await until(() => isSent, "the last job");
  } finally {
    await fake.close();
    await running;
  }
  assert.deepEqual(begun, ["interrupted 1", "interrupted 2", "bad 2", "good 2"]);
  const stored = await Promise.all(jobs.map(({ id }) => queue.getJob(id)));
  assert.deepEqual(stored.map((job) => job.failedReason ?? job.returnvalue), ["sent", "no such address", "sent"]);
  assert.equal(stored[0].attemptsMade, 1);
}

it("the vitest example passes", async () => {
  const args = ["node_modules/vitest/vitest.mjs", "--run", "--testTimeout=60000", "service.spec.mjs"];
  const options = { cwd: EXAMPLES, env: { ...process.env, NO_COLOR: "1" }, timeout: 120_000 };
  const { stdout } = await promisify(execFile)(process.execPath, args, options);
  assert.match(stdout, /Tests +1 passed/);
});

it("the schedule sends each day's report once, also after a failure and for days on which no member ran", async () => {
  const DAY = 86_400_000;
  const network = memoryNetwork();
  const witness = network.witness();
  const days = [];
  let attempts = 0;
  async function sendReport(at) {
    await network.sleep(5000);
    if (++attempts === 2) throw new Error("the mail server is busy");
    days.push(at);
  }
  // Long timeouts keep days of virtual time short.
  const options = { cluster: "billing", witness, interval: 60_000, timeout: 300_000 };
  const start = (host) => {
    const member = network.join({ ...options, source: `10.0.0.${host}:7000` });
    scheduleReport(member, sendReport);
    return member;
  };
  try {
    const members = [1, 2, 3].map(start);
    await network.until(() => days.length === 1, { within: 2 * DAY });
    await Promise.all(members.map((member) => member.close()));
    await network.advance(2.5 * DAY);
    [4, 5].forEach(start);
    await network.advance(DAY);
    assert.deepEqual(days.map((at) => (at - days[0]) / DAY), [0, 1, 2, 3]);
    assert.equal(days[0].toLocaleTimeString("de", { timeZone: "Europe/Berlin" }), "03:00:00");
  } finally {
    await network.close();
  }
});

const skip = spawnSync("redis-server", ["--version"]).status !== 0 &&
  "there is no redis-server here: it is in Debian's package redis-server";

it("BullMQ hands its jobs to the leader only, loses none, and logs one that fails", { skip }, async (t) => {
  const { Queue } = createRequire(`${EXAMPLES}/`)("bullmq");
  // Relative, because the path of a socket has room for about 100 bytes.
  const connection = { path: relative(".", join(EXAMPLES, "redis.sock")) };
  const redis = spawn("redis-server", ["--port", "0", "--unixsocket", connection.path, "--save", ""]);
  const ended = once(redis, "exit");
  let log = "";
  redis.stdout.on("data", (chunk) => log += chunk);
  let queue;
  try {
    await until(() => /ready to accept/i.test(log), "Redis to start");
    queue = new Queue("mail", { connection });
    await assertJobsFollowTheLead(
      (member, job) => consume(member, "mail", connection, (_, lead) => job(lead)),
      () => queue.add("send", {}),
    );
    await queue.add("send", {});
    await assertFinishesJob((fake, job) => consume(fake, "mail", connection, job));
    const { mock } = t.mock.method(console, "error", () => {});
    await assertLosesNoJob(queue, connection);
    assert.match(mock.calls.map((call) => call.arguments.join(" ")).join("\n"), /^Job \d+ failed: .*no such address$/m);
  } finally {
    await queue?.close();
    redis.kill("SIGKILL");
    await ended;
  }
});
