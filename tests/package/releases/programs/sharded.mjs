// A member with shards. It prints what it leads, many times a second. SIGUSR2 makes it eligible, and SIGTERM closes it.
import process from "node:process";
import { Democracy } from "@polis/democracy";

const { shards, ...options } = JSON.parse(process.argv[2]);
const say = (line) => console.log(JSON.stringify(line));
// All processes of a machine share this clock.
const now = () => Number(process.hrtime.bigint() / 1000n);

const democracy = new Democracy(options);
const begin = (name, token, signal) => {
  say({ type: "begin", name, token, at: now() });
  signal.addEventListener("abort", () => say({ type: "end", name, token, at: now(), why: signal.reason.message }));
  return new Promise((resolve) => signal.addEventListener("abort", resolve));
};
democracy.whileLeading(({ token, signal }) => begin("", token, signal));
const spread = democracy.spread(shards, { start: ({ name, token, signal }) => begin(name, token, signal) });

const timer = setInterval(() => {
  const owners = [democracy.leader(), ...shards.map((name) => spread.owner(name))].map((owner) => owner?.id ?? null);
  const members = Object.keys(democracy.nodes()).length;
  say({ type: "view", isReady: democracy.isReady(), members, owners, remaining: democracy.remaining() });
}, 50);
process.once("SIGUSR2", () => democracy.update({ eligible: true }));
process.once("SIGTERM", () => democracy.close({ graceful: true }).then(() => clearInterval(timer)));
