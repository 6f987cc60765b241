/** A healthy application that uses elections, shards, jobs and routes together. Every replica runs all of it. */

import { leadOf, onLeader, onOwner } from "../../../src/http/mod.ts";
import { runOnce, schedule } from "../../../src/jobs/mod.ts";

export const ELECTIONS = ["default", "outbox", "invoices", "search"];
export const SHARDS = Array.from({ length: 6 }, (_, index) => `shard-${index}`);
export const ROUTES = ["default", "outbox", ...SHARDS];
/** The seconds between the firings of each schedule. */
export const SCHEDULES = { sweep: 1, report: 3, backup: 5 };

/** Returns the names of the migrations that a release has. Each release adds one. */
export const migrationsOf = (release) => Array.from({ length: release }, (_, index) => `migration-${index + 1}`);

const aborted = (signal) => signal.aborted || new Promise((resolve) => signal.addEventListener("abort", resolve));

/**
 * Starts the application on a replica, and returns its request handlers by route. `pause(least, most)` takes a random
 * time. All work ends within its default `patience`, so every hand-over must wait for it.
 */
export function startProgram(replica, { ledger, pause, between }) {
  const { member, release } = replica;
  const begin = (kind, name, { token, at }) => ledger.begin({ replica, kind, name, token, at: at?.getTime() });
  const failed = (error) => ledger.expect(replica.isLeaving, `${replica.id} got ${error}`);
  const electionOf = (name) => name === "default" ? member : member.election(name);

  for (const name of ELECTIONS) {
    electionOf(name).whileLeading(async (lead) => {
      const work = begin("loop", name, lead);
      await aborted(lead.signal);
      await pause(20, 400);
      ledger.end(work);
    }).catch(failed);
  }

  const open = new Map();
  const shards = member.spread(SHARDS, {
    async start(shard) {
      const work = begin("shard", shard.name, shard);
      open.set(shard, work);
      await pause(10, 200);
      work.isServing = !shard.signal.aborted;
    },
    async stop(shard) {
      const work = open.get(shard);
      work.isServing = false;
      await pause(20, 400);
      ledger.end(work);
    },
  });

  const job = (name, longest) => async (run) => {
    const work = begin("job", name, run);
    await pause(50, longest());
    ledger.end(work, { isComplete: !run.signal.aborted });
    run.signal.throwIfAborted();
  };
  for (const name of migrationsOf(release)) {
    runOnce(member, name, job(name, () => 4000)).then(() => {
      ledger.expect(ledger.completed(name).length > 0, `${name} resolved on ${replica.id} before it had run`);
      replica.migrated += 1;
    }, failed);
  }
  // Some runs outlast the next firings, which must then be made up.
  const longestFiring = () => between(1, 10) === 1 ? 4000 : 400;
  for (const [name, seconds] of Object.entries(SCHEDULES)) {
    schedule(member, name, `*/${seconds} * * * * *`, job(name, longestFiring), { catchUp: "all", onError: failed });
  }

  const handle = async (request, name) => {
    const work = begin("request", name, leadOf(request));
    const isShardServing = () => !SHARDS.includes(name) || ledger.running("shard", name).some((one) => one.isServing);
    ledger.expect(isShardServing(), `A request began on ${replica.id} while ${name} was not started`);
    await pause(20, 600);
    ledger.expect(replica.hasCrashed || isShardServing(), `${name} was stopped during a request on ${replica.id}`);
    ledger.end(work);
    return new Response(replica.id);
  };
  // The members have no `url`, so a follower opens no socket. It holds the request, and then responds with 503.
  const options = { hold: 50 };
  const onShard = onOwner(shards, (_, name) => name, handle, options);
  return new Map(ROUTES.map((name) => [
    name,
    SHARDS.includes(name) ? onShard : onLeader(electionOf(name), handle, options),
  ]));
}
