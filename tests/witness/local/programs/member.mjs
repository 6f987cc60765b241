// A member that logs each moment at which it is sure to lead.
import { setInterval } from "node:timers";
import process from "node:process";
import { log, settings } from "./log.mjs";
import { Democracy } from "./package/mod.js";
import { witnessOptions } from "./witnesses.mjs";

const warn = (message) => log("warning", { message });
const logger = { debug() {}, info() {}, warn, error: warn };
const democracy = new Democracy({ ...await witnessOptions(), ...settings.options, logger });

if (settings.isTwo) new Democracy({ ...await witnessOptions(), ...settings.options, logger });
if (settings.crashes) {
  process.on("SIGHUP", () => process.exit(1));
  process.on("SIGUSR2", () => {
    throw new Error("crash");
  });
}

let token, sampler;
function sample() {
  const since = Date.now();
  if (democracy.isLeader() && token !== undefined) log("leads", { since, token });
}
democracy.on("elected", (leader) => {
  token = leader.token;
  sample();
  sampler ??= setInterval(sample, 10).unref();
});
democracy.on("resigned", () => token = undefined);

let status;
function tell() {
  const { voters } = democracy.quorum();
  const now = { members: Object.keys(democracy.nodes()).length, voters: voters.length, isReady: democracy.isReady() };
  if (JSON.stringify(now) !== status) log("status", now);
  status = JSON.stringify(now);
}

democracy.ready.then(() => {
  log("ready");
  setInterval(tell, 50).unref();
}, ({ name, message }) => log("failed", { message: `${name}: ${message}` }));
