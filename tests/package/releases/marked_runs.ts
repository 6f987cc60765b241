/**
 * A job whose triggered run was lost, and then cancelled. Its texts have `isTriggered`, `lostAt` and `cancelledAt`, which
 * no other fixture holds. All stores keep the same texts, so a map stands for them.
 *
 * @module
 */

import { mapStore } from "../../../support/harness/map_store.ts";
import { quiet } from "../../../support/harness/members.ts";
import { writeFixture } from "./fixtures.ts";
import { loadRelease } from "./history.ts";

export const MARKED_RUNS = "marked_runs.json";

/** Starts a member of this version with the job, in virtual time. Its work lasts until it is aborted. */
export function startJob({ schedule, jobAdmin }, network, store) {
  const [member] = network.cluster(1, { logger: quiet });
  const work = ({ signal }) => new Promise((_, reject) => signal.onabort = () => reject(signal.reason));
  schedule(member, "report", "0 3 29 2 *", work, { store });
  return { member, admin: jobAdmin(member) };
}

/** Has the release write the fixture, with what it shows of the job. */
export async function writeMarkedRuns(commit: string): Promise<void> {
  const release = await loadRelease(commit, "jobs/mod", "testing/mod");
  await using network = release.memoryNetwork();
  const store = mapStore();
  const first = startJob(release, network, store);
  await network.advance(60_000);
  await first.admin.trigger("report");
  await network.advance(3000);
  await network.crash(first.member);
  const { admin } = startJob(release, network, store);
  await network.advance(60_000);
  await admin.cancel("report");
  await network.advance(3000);
  const history = await admin.history("report");
  writeFixture(commit, MARKED_RUNS, { now: network.now, history, texts: Object.fromEntries(store.texts) });
}
