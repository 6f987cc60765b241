/**
 * Logs a member's view of its leadership as JSON lines, timestamped with the machine's clock. Also logs the time that
 * the member loses to a busy machine or to the API server.
 *
 * @module
 */

import { createServer } from "node:http";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { Democracy } from "@polis/democracy";

/** The time between samples, in ms. */
const PACE = 20;
/** The lateness above which a thread counts as stalled, in ms. */
const STALL = 50;

export function tell(event, details) {
  console.log(JSON.stringify({ at: Date.now(), pod: process.env.POD_NAME, event, ...details }));
}

/** Reports how long each token takes. The object stays the same, because it has more to it than `mint`. */
function timeMints(fencing) {
  const mint = fencing.mint.bind(fencing);
  fencing.mint = (request) => {
    const since = Date.now();
    return mint(request).finally(() => tell("mint", { since }));
  };
}

/**
 * Returns the options with a logger, and times their tokens. The witness's calls are not timed, because a witness loses
 * its thread if a call is replaced.
 */
export function observed(options) {
  if (options.fencing !== undefined) timeMints(options.fencing);
  const log = (text) => tell("log", { text });
  return { ...options, logger: { debug() {}, info: log, warn: log, error: log } };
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

/** Answers the leader's Service. With `SAMPLE_DRAIN`, this port closes that many ms before the member does. */
function serveToken(democracy) {
  const server = createServer((_, response) => response.end(JSON.stringify(democracy.token))).listen(8080);
  if (!process.env.SAMPLE_DRAIN) return;
  const close = democracy.close.bind(democracy);
  democracy.close = async (options) => {
    server.close();
    await sleep(Number(process.env.SAMPLE_DRAIN));
    await close(options);
  };
}

/** Creates a member and samples it. */
export function sampled(options) {
  tell("start");
  // By default the member closes at the signal, and would not wait for the drain.
  const democracy = new Democracy({ ...observed(options), ...process.env.SAMPLE_DRAIN && { signals: [] } });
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
  const hasOwnServer = options.metadata?.url !== undefined;
  if (process.env.DEMOCRACY_LEADER_SERVICE && !hasOwnServer && !process.env.SAMPLE_HANGS) serveToken(democracy);
  democracy.on("resigned", ({ reason }) => tell("resigned", { text: reason }));
  process.once("SIGTERM", () => tell("SIGTERM"));
  process.once("exit", reportStalls);
  return democracy;
}
