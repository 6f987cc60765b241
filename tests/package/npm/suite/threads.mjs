// share() and attach() between real threads.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { getEventListeners, on, once } from "node:events";
import process from "node:process";
import { it } from "node:test";
import { promisify } from "node:util";
import { Democracy } from "@polis/democracy";
import { until } from "./support.mjs";
import { blockUntil, withViewer } from "./viewer.mjs";

const NO_LEAD = { token: null, isLeader: false, remaining: 0 };
const LONG_LEASE = { interval: 50, timeout: 120_000, stallTimeout: 240_000, quarantine: "until-idle" };

async function withMember(options, body) {
  const democracy = new Democracy({ source: "127.0.0.1:0", peers: [], broadcast: false, ...options });
  try {
    await body(democracy);
  } finally {
    await democracy.close();
  }
}

it("a thread sees the token and the lease, and no lead once resign() or close() has returned", () =>
  withMember({ ...LONG_LEASE, isolation: "none" }, async (democracy) => {
    for (const [election, end] of [[democracy.election("jobs"), "resign"], [democracy, "close"]]) {
      await withViewer(election, async (look) => {
        const token = await until(() => election.token, "the lead");
        const { remaining, ...seen } = look();
        assert.deepEqual(seen, { token, isLeader: true });
        const { timeout } = LONG_LEASE;
        assert.ok(remaining > timeout / 2 && remaining <= timeout, `most of the lease remains, got ${remaining} ms`);
        void election[end]();
        assert.deepEqual(look(), NO_LEAD);
      });
    }
  }));

it("a thread sees renewals while the main thread is blocked", () =>
  withMember({ ...LONG_LEASE, timeout: 300 }, (democracy) =>
    withViewer(democracy, async (look) => {
      await until(() => look().isLeader, "the lead");
      const lapsed = performance.now() + 300;
      blockUntil(() => performance.now() > lapsed && look().isLeader, "a lease from after the main thread blocked");
    })));

it("a thread sees no lead after the election's worker has died", () =>
  withMember(
    { ...LONG_LEASE, workerUrl: new URL("./mortal_worker.mjs", import.meta.url) },
    (democracy) =>
      withViewer(democracy, async (look) => {
        let seen;
        democracy.on("error", () => seen = look());
        await until(() => look().isLeader, "the lead");
        const channel = new BroadcastChannel("mortal viewed worker");
        await until(() => seen ?? channel.postMessage("die"), "the worker's death").finally(() => channel.close());
        assert.deepEqual(seen, NO_LEAD);
      }),
  ));

it("once() and on() of node:events leave no listener, and once() rejects when the worker dies", () =>
  withMember({ ...LONG_LEASE, workerUrl: new URL("./mortal_worker.mjs", import.meta.url) }, async (democracy) => {
    const [[{ weight }]] = await Promise.all([once(democracy, "updated"), democracy.update({ weight: 7 })]);
    assert.equal(weight, 7);
    await on(democracy, "added").return();
    assert.deepEqual(["error", "updated", "added"].flatMap((name) => getEventListeners(democracy, name)), []);
    let error;
    once(democracy, "added").catch((thrown) => error = thrown);
    const channel = new BroadcastChannel("mortal viewed worker");
    await until(() => error ?? channel.postMessage("die"), "the worker's death").finally(() => channel.close());
    assert.equal(error.code, "worker");
  }));

const skip = process.platform === "win32" && "Windows has no SIGSTOP";

it("a thread's first look after SIGSTOP sees no lead", { skip }, async () => {
  const flags = "Deno" in globalThis
    ? ["run", "-A", "--quiet", "--import-map=../../../../support/npm_only.import_map.json"]
    : [];
  const options = { cwd: import.meta.dirname, timeout: 60_000, killSignal: "SIGKILL" };
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, "stopped.mjs"], options);
  assert.match(stdout, /^\[\d+,null\]\n$/);
});
