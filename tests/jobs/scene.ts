/** Members that run jobs in virtual time. */

import { jobHostOf } from "../../src/jobs/job_host.ts";
import { quiet } from "../../support/harness/members.ts";
import { CLUSTER, fleet } from "../protocol/witness/fleet.ts";

export const SECOND = 1000;
export const EVERY_SECOND = "* * * * * *";
export const EVERY_MINUTE = "* * * * *";

/** A fleet with a leader. Its jobs have a store of their own, `scene.jobs`, so that a test can count its calls. */
export async function cluster(size, options) {
  const scene = fleet({ discovery: false, ...options });
  scene.jobs = scene.network.witness();
  scene.witness.jobs = scene.jobs;
  scene.add(size);
  await scene.until(scene.leader);
  await scene.run(3 * SECOND);
  return scene;
}

/** An operator who reaches only the jobs' store, as the manual's script does. Unlike a script, it has the virtual clock. */
export function outsider({ network, jobs }) {
  const witness = Object.assign(network.witness(), { jobs });
  return network.join({ cluster: CLUSTER, source: "10.1.0.1:7000", witness, logger: quiet });
}

/** Sets the wall clock that a member's jobs see. */
export function skew(member, ms) {
  const host = jobHostOf(member);
  const { clock } = host;
  host.clock = {
    now: () => clock.now(),
    wall: () => clock.wall() + ms,
    after: (...args) => clock.after(...args),
    jitter: () => clock.jitter(),
  };
}

/** Follows a promise: `state` is "pending", "resolved" or the error. */
export function watched(promise) {
  const watch = { state: "pending" };
  promise.then(() => watch.state = "resolved", (error) => watch.state = error);
  return watch;
}

/** Work that takes `ms`, or ends at its abort. It logs each run. */
export function logged({ network }, runs, member, ms = 0) {
  return async ({ at, attempt, token, signal, remaining }) => {
    const run = { member, at: at?.getTime(), attempt, token, signal, remaining, from: network.now, to: Infinity };
    runs.push(run);
    if (ms > 0) await Promise.race([network.sleep(ms), new Promise((end) => signal.addEventListener("abort", end))]);
    Object.assign(run, { to: network.now, isAborted: signal.aborted });
  };
}

/** The jobs' store as one member reaches it. `fault(call, args)` may return what to answer instead. */
export function through(scene, fault) {
  const relay = (call) => (...args) => fault(call, args) ?? scene.jobs[call](...args);
  return { read: relay("read"), swap: relay("swap") };
}

export const refusal = () => Promise.reject(new Error("refused"));

/** Returns the stored record of a job. The jobs' store must have no delay. */
export const recordOf = async (scene, name) => JSON.parse(await scene.jobs.read(`billing/jobs/${name}`));

/** Returns the warnings that match. */
export const said = (scene, pattern) => scene.warnings.filter((text) => pattern.test(text));
