/**
 * Logs a member's view of its leadership as JSON lines, timestamped with the machine's clock. Also logs the time that
 * the member loses to a busy machine or to the API server.
 *
 * @module
 */

import process from "node:process";
import { Democracy } from "@polis/democracy";

/** The time between samples, in ms. */
const PACE = 20;
/** The lateness above which a thread counts as stalled, in ms. */
const STALL = 50;

function tell(event, details) {
  console.log(JSON.stringify({ at: Date.now(), pod: process.env.POD_NAME, event, ...details }));
}

function timed(fencing) {
  return {
    mint(request) {
      const since = Date.now();
      return fencing.mint(request).finally(() => tell("mint", { since }));
    },
  };
}

/** Logs how long each call takes, to explain a gap. That time still counts. */
function logged(witness) {
  const relay = (method) => (...args) => {
    const since = Date.now();
    return witness[method](...args).finally(() => tell("log", { text: `${method} took ${Date.now() - since} ms` }));
  };
  return { place: witness.place, read: relay("read"), swap: relay("swap") };
}

/** Returns a function that reports both threads' stalls since its last call. */
function stallReporter(democracy) {
  let [last, workerBefore] = [Date.now(), 0];
  return () => {
    const { upTo, sums } = democracy.stats().workerLateness;
    const worker = sums.reduce((total, sum, index) => upTo[index] <= STALL ? total : total + sum, 0);
    const now = Date.now();
    const late = Math.max(now - last - PACE, Math.ceil(worker - workerBefore));
    if (late > STALL) tell("stall", { since: now - late });
    [last, workerBefore] = [now, worker];
  };
}

/** Creates a member and samples it. */
export function sampled(options) {
  tell("start");
  const log = (text) => tell("log", { text });
  const logger = { debug() {}, info: log, warn: log, error: log };
  const [fencing, witness] = [options.fencing && timed(options.fencing), options.witness && logged(options.witness)];
  const democracy = new Democracy({ ...options, logger, fencing, witness });
  const reportStalls = stallReporter(democracy);
  let led = false;
  const look = () => {
    // The thread can be interrupted anywhere, so the clock is read both before and after the answer.
    const since = Date.now();
    const token = democracy.isLeader() ? democracy.token : null;
    if (token !== null) tell("leads", { since, token });
    else if (led) tell("follows");
    led = token !== null;
    reportStalls();
  };
  setInterval(look, PACE);
  democracy.on("resigned", ({ reason }) => tell("resigned", { text: reason }));
  process.once("SIGTERM", () => tell("SIGTERM"));
  process.once("exit", reportStalls);
  return democracy;
}
