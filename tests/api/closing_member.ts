/** A member that is taken through the phases of a close, in virtual time. */

import { assert } from "@std/assert";
import { once } from "node:events";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../../support/harness/logged.ts";

export const SECRET = "the secret with which the members start";

/** For each phase, a test of whether the member is in it. */
const SIGNS = {
  "running": ({ member }) => member.isReady(),
  "work ending": ({ member, ended }) => !member.isReady() && ended.size === 0,
  "jobs finishing": ({ ended, peer }) => peer.isLeader() && !ended.has("job"),
  "staying as a voter": ({ member, peer }) => jobHostOf(member).over.aborted && member.id in peer.nodes(),
  "departing": ({ member, peer, ended }) => !(member.id in peer.nodes()) && !ended.has("close"),
  "closed": ({ ended }) => ended.has("close"),
};
export const PHASES = Object.keys(SIGNS);

/**
 * Starts the first of three members with all kinds of work. It leads everything. After its close has begun, its work
 * and its shard take 1 s to end, and its job 3 s. The two voters need each other, so it stays to vote. The third member
 * is then cut off, so that the departure waits for its answer.
 */
export async function busyMember() {
  const network = memoryNetwork();
  const [store, ended, { warnings, logger }] = [network.witness(), new Set(), logged()];
  const options = {
    cluster: "shop",
    voters: ["127.0.0.1:1", "127.0.0.1:2"],
    logger,
    secret: SECRET,
    patience: 2000,
    channels: ["news"],
  };
  const [member, peer, third] = network.cluster(3, options);
  const [begun, closing] = [new Set(), Promise.withResolvers()];
  const lasting = (name, ms) => async (context) => {
    begun.add(name);
    await (name === "job" ? closing.promise : once(context.signal, "abort"));
    await network.sleep(ms);
    ended.add(name);
  };
  void member.whileLeading(lasting("work", 1000));
  const election = member.election("mail");
  void election.whileLeading(lasting("named work", 1000));
  const spread = member.spread(["s"], { start: lasting("shard", 1000) });
  const report = schedule(member, "report", "0 3 * * *", () => {}, { store });
  void runOnce(member, "job", lasting("job", 3000), { store });
  await network.until(() => begun.size === 4);
  let closed;
  const close = async () => {
    closing.resolve();
    void once(jobHostOf(member).over, "abort").then(async () => {
      await network.sleep(1800);
      network.partition([member, peer], [third]);
    });
    await member.close({ graceful: true });
    ended.add("close");
  };
  const scene = {
    ...{ network, member, peer, third, election, spread, report, store, ended, warnings },
    /** Lets the job end in 3 s. */
    finishJob: closing.resolve,
    /** Lets time pass until the phase has begun. */
    async reach(phase) {
      if (phase !== "running") closed ??= close();
      await network.until(() => SIGNS[phase](scene));
      assert(SIGNS[phase](scene), `the phase "${phase}" should last`);
    },
    async [Symbol.asyncDispose]() {
      closing.resolve();
      await network.close();
    },
  };
  return scene;
}
