// CommonJS projects with their default settings: Jest, and a Node that cannot require an ES module.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { it } from "node:test";
import { promisify } from "node:util";

const cwd = join(import.meta.dirname, "commonjs");
const run = (...args) => promisify(execFile)(process.execPath, args, { cwd, timeout: 120_000 });

const JEST_TESTS = `
const { AddressInUseError, Democracy, DemocracyError } = require("@polis/democracy");
const { FakeDemocracy, memoryNetwork } = require("@polis/democracy/testing");
const logger = { debug() {}, info() {}, warn() {}, error() {} };

test("a fake member runs the work, and is a Democracy", async () => {
  const fake = new FakeDemocracy();
  const work = jest.fn();
  const led = fake.lead(work);
  const token = await fake.elect();
  await led;
  expect(work.mock.calls[0][0].token).toBe(token);
  expect(fake).toBeInstanceOf(Democracy);
  await fake.close();
});

test("members in memory elect and exchange a message", async () => {
  const network = memoryNetwork();
  const members = network.cluster(3, { logger, metadata: { zone: ["a"] }, secret: "0123456789abcdef" });
  await network.until(() => members.every((member) => member.leader()));
  const heard = [];
  members[1].on("ciao", (data) => heard.push(data));
  members[0].send("ciao", { list: [new Map([[1, new Uint8Array(2)]])], at: new Date(0) });
  await network.until(() => heard.length > 0);
  expect(heard).toEqual([{ list: [new Map([[1, new Uint8Array(2)]])], at: new Date(0) }]);
  members[0].send("ciao", await require("node:fs/promises").stat("none").catch((error) => error));
  await network.until(() => heard.length > 1);
  expect(heard[1].message).toMatch(/ENOENT/);
  await network.close();
});

test("jobs run on a fake member, and fail with the library's errors", async () => {
  const { JobError, runOnce, schedule } = require("@polis/democracy/jobs");
  const fake = new FakeDemocracy({ logger });
  const work = jest.fn();
  schedule(fake, "report", "0 3 * * *", work, { timezone: "Europe/Rome" });
  await fake.advance(86_400_000);
  expect(work.mock.calls.map(([{ at }]) => at.getUTCHours())).toEqual([2]);
  await runOnce(fake, "migration", work);
  expect(work).toHaveBeenCalledTimes(2);
  expect(new JobError("failed")).toBeInstanceOf(DemocracyError);
  await fake.close();
});

test.each(["worker", "none"])("a real member leads, and errors keep their class, with isolation %s", async (isolation) => {
  const options = { peers: [], timeout: 30_000, quarantine: "until-idle", isolation, logger };
  const state = require("node:fs").mkdtempSync("state-") + "/state";
  const democracy = new Democracy({ ...options, source: "127.0.0.1:0", state });
  const token = await democracy.lead((lead) => lead.token);
  expect(require("@polis/democracy/view").attach(democracy.share()).token).toBe(token);
  const text = new (require("@polis/democracy/metrics").PrometheusText)(democracy);
  expect(text.render()).toMatch(/^democracy_/m);
  text.stop();
  const second = new Democracy({ ...options, source: democracy.source });
  await expect(second.ready).rejects.toBeInstanceOf(AddressInUseError);
  await Promise.all([democracy.close(), second.close()]);
}, 60_000);

test("the entry for Kubernetes throws the library's errors", async () => {
  const { kubernetesLease } = require("@polis/democracy/kubernetes");
  const lease = kubernetesLease({ name: "app", namespace: "shop", server: "https://127.0.0.1:1", serviceAccount: "none" });
  const request = { id: "a", term: 1, signal: new AbortController().signal };
  await expect(lease.mint(request)).rejects.toBeInstanceOf(DemocracyError);
}, 60_000);

test("a member leads with local(), and a missing driver is named", async () => {
  const directory = require("node:fs").mkdtempSync("witness-");
  const democracy = new Democracy({ ...require("@polis/democracy/witness").local("billing", { directory }), logger });
  expect(await democracy.lead(() => "led")).toBe("led");
  await democracy.close();
  const status = ["status", "--witness", "redis://127.0.0.1:1", "--cluster", "billing"];
  expect(await require("@polis/democracy/cli").main(status)).toBe(2);
}, 60_000);

test("the command runs, and loads its parts on demand", async () => {
  const { main } = require("@polis/democracy/cli");
  expect(await main(["--version"])).toBe(0);
  expect(await main(["manifests", "--name", "app", "--image", "app:1", "--secret-name=s"])).toBe(0);
}, 60_000);
`;

/** The tests that need no socket, with Jest's fake timers installed before the package loads. */
const WITH_FAKE_TIMERS = `jest.useFakeTimers();${JEST_TESTS.match(/^.*?(?=test\.each)/s)[0]}`;

for (const jest of ["oldest-jest", "jest"].filter((name) => existsSync(join(cwd, "node_modules", name)))) {
  it(`${jest} loads and runs every entry without configuration`, async () => {
    await writeFile(join(cwd, "entries.test.js"), JEST_TESTS);
    await writeFile(join(cwd, "fake_timers.test.js"), WITH_FAKE_TIMERS);
    const { stderr } = await run(`node_modules/${jest}/bin/jest.js`);
    assert.match(stderr, /^Tests: +11 passed, 11 total$/m);
  });
}

const flag = "--no-experimental-require-module";
const flags = process.allowedNodeEnvironmentFlags.has(flag) ? [flag] : [];

it("errors, options, requests and the worker pass between both forms in one process", async () => {
  await writeFile(join(cwd, "worker.cjs"), 'require("@polis/democracy/worker");');
  await writeFile(
    join(cwd, "both.mjs"),
    `import assert from "node:assert/strict";
    import { createRequire } from "node:module";
    import * as imported from "@polis/democracy";
    const required = createRequire(import.meta.url)("@polis/democracy");
    assert.notEqual(required.Democracy, imported.Democracy);
    assert.deepEqual(Object.keys(required).sort(), Object.keys(imported).sort());
    for (const [entry, name] of [["@polis/democracy/jobs", "JobError"], ["@polis/democracy/fence", "FencedError"]]) {
      assert.ok(new (await import(entry))[name]("x") instanceof createRequire(import.meta.url)(entry)[name], name);
    }
    const names = Object.keys(imported).filter((name) => name.endsWith("Error"));
    for (const [one, other] of [[imported, required], [required, imported]]) {
      for (const name of names) {
        const classes = names.filter((each) => new one[name]("x") instanceof other[each]);
        assert.deepEqual(new Set(classes), new Set([name, "DemocracyError"]));
      }
      const workerUrl = new URL("worker.cjs", import.meta.url);
      const democracy = new one.default({ source: "127.0.0.1:0", peers: [], timeout: 30_000, quarantine: "until-idle", workerUrl });
      const { onLeader } = await import("@polis/democracy/http");
      const { leadOf } = createRequire(import.meta.url)("@polis/democracy/http");
      const handle = onLeader(democracy, (request) => Response.json(leadOf(request).token), { hold: 60_000 });
      assert.equal(await (await handle(new Request("http://shop.test"))).json(), democracy.token);
      await democracy.lead(() => democracy.close());
      assert.throws(() => democracy.send("ciao"), other.ClosedError);
    }
    console.log("ok");`,
  );
  assert.equal((await run(...flags, "both.mjs")).stdout, "ok\n");
});
