// A member that logs each moment at which it is sure to lead.
import { log, settings } from "./log.mjs";
import { Democracy } from "./package/mod.js";
import { local } from "./package/witness.js";

const warn = (message) => log("warning", { message });
const logger = { debug() {}, info() {}, warn, error: warn };
const democracy = new Democracy({ ...local("test", { directory: settings.directory }), ...settings.options, logger });

let token;
function sample() {
  const since = Date.now();
  if (democracy.isLeader() && token !== undefined) log("leads", { since, token });
}
democracy.on("elected", (leader) => {
  token = leader.token;
  sample();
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
  setInterval(sample, 10).unref();
  setInterval(tell, 50).unref();
}, ({ name, message }) => log("failed", { message: `${name}: ${message}` }));
