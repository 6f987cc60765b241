// A service that migrates at its start, has a job every second, and logs each run.
import { appendFileSync } from "node:fs";
import process from "node:process";
import { Democracy } from "./package/mod.js";
import { runOnce, schedule } from "./package/jobs.js";

const { name, log: file, server, release, hasWitness, options } = JSON.parse(process.env.SETTINGS);

/** The machine's monotonic clock in ms, which all processes share. */
const now = () => Number(process.hrtime.bigint()) / 1e6;

function log(type, facts = {}) {
  appendFileSync(file, `${JSON.stringify({ type, name, time: now(), ...facts })}\n`);
}

async function call(method, args, signal) {
  const response = await fetch(server, { method: "POST", body: JSON.stringify({ name, method, ...args }), signal });
  if (!response.ok) throw new Error(`The server answers ${response.status}`);
  return (await response.json()).result;
}

const store = {
  read: (key, signal) => call("read", { key }, signal),
  swap: (key, expected, next, signal) => call("swap", { key, expected, next }, signal),
};

/** The test decides how long a run takes. Like careless work, it goes on after its signal has aborted. */
async function run(job, { at, token, attempt, signal, remaining }) {
  const facts = { job, at: at?.getTime() ?? null, token, attempt };
  const lease = () => ({ ...facts, until: now() + remaining() });
  log("start", lease());
  const sampling = setInterval(() => remaining() > 0 && log("lease", lease()), 50);
  await call("work", facts);
  clearInterval(sampling);
  log("end", { ...facts, isAborted: signal.aborted });
}

const warn = (message) => log("warning", { message });
const democracy = new Democracy({
  ...options,
  ...hasWitness && { witness: store },
  id: name,
  workerUrl: new URL("./worker.mjs", import.meta.url),
  signals: ["SIGTERM"],
  logger: { debug() {}, info() {}, warn, error: warn },
});
await democracy.ready;

let status;
setInterval(() => {
  const { voters, reachable } = democracy.quorum();
  const members = Object.keys(democracy.nodes()).sort().join();
  const seen = { members, voters: voters.length, reachable, isReady: democracy.isReady() };
  if (JSON.stringify(seen) !== status) log("status", seen);
  status = JSON.stringify(seen);
}, 50).unref();

const records = hasWitness ? {} : { store };
const migration = `migration-${release}`;
await runOnce(democracy, migration, (context) => run(migration, context), records);
schedule(democracy, "tick", "* * * * * *", (context) => run("tick", context), {
  ...records,
  catchUp: "all",
  patience: 600_000,
});
log("migrated", { job: migration });
