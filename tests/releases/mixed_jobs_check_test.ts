/** Gives the jobs of releases the records that today's runs write under a lease, and after a cancel. */

import { assertEquals } from "@std/assert";
import { pathToFileURL } from "node:url";
import { quiet } from "../support/harness/members.ts";
import * as today from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { skipIf } from "../tools.ts";
import { treeOf, whyNoHistory } from "./history.ts";

const SECOND = 1000;
const DECLARE = {
  schedule: ({ schedule }, member, work, store) => schedule(member, "a", "*/20 * * * * *", work, { store }),
  runOnce: ({ runOnce }, member, work, store) => runOnce(member, "a", work, { store }).catch(() => {}),
};

async function loadRelease(commit) {
  using tree = await treeOf(commit, "src");
  const load = (folder) => import(pathToFileURL(`${tree.cwd}/src/${folder}/mod.ts`).href);
  return { ...await load("jobs"), ...await load("testing") };
}

/** Returns the texts of a run that is cut off from its election for a while. */
async function textsOfRun(declare) {
  await using network = memoryNetwork();
  const [shared, texts] = [network.witness(), []];
  const swap = (key, expected, next) => (key.endsWith("/jobs/a") && texts.push(next), shared.swap(key, expected, next));
  const members = network.cluster(3, { logger: quiet });
  await network.advance(3 * SECOND);
  let runner;
  for (const member of members) {
    declare(today, member, () => (runner = member, network.sleep(5 * SECOND)), {
      read: (key) => shared.read(key),
      swap,
    });
  }
  await network.until(() => runner);
  network.partition([runner]);
  await network.advance(6 * SECOND);
  return texts;
}

Deno.test(skipIf(await whyNoHistory(), "0becef5 begins no run beside a lease in the record"), async () => {
  const release = await loadRelease("0becef5");
  const runsAfter = async (declare, text, ms) => {
    await using fake = new release.FakeDemocracy({ logger: quiet });
    const swap = (_, expected, next) => Promise.resolve(text === expected && (text = next) === next);
    let hasRun = false;
    declare(release, fake, () => hasRun = true, { read: () => Promise.resolve(text), swap });
    await fake.advance(ms);
    return hasRun;
  };
  for (const [kind, declare] of Object.entries(DECLARE)) {
    const [plain, shared, alone, ended] = (await textsOfRun(declare)).slice(-4);
    const outcomes = [
      await runsAfter(declare, plain, SECOND),
      // The runner may count on the election's lease for any time.
      await runsAfter(declare, shared, 100 * SECOND),
      await runsAfter(declare, alone, 14 * SECOND),
      await runsAfter(declare, ended, 100 * SECOND),
    ];
    assertEquals(outcomes, [true, false, false, kind === "schedule"], kind);
  }
});

Deno.test(skipIf(await whyNoHistory(), "0.3.0 retries no cancelled run, and still takes commands"), async () => {
  const release = await loadRelease("608ed1cf");
  for (const [patience, outcome] of [[0, "failed"], [60 * SECOND, "lost"]]) {
    await using network = memoryNetwork();
    const [store, attempts] = [network.witness(), []];
    const [member] = network.cluster(1, { logger: quiet });
    const [pattern, options] = ["0 3 29 2 *", { retries: 3, backoff: 10, patience }];
    today.schedule(member, "a", pattern, () => network.sleep(10 * SECOND), { store, ...options });
    for (const verb of ["trigger", "cancel"]) {
      await today.jobAdmin(member)[verb]("a");
      await network.advance(3 * SECOND);
    }
    await network.crash(member);
    await using fake = new release.FakeDemocracy({ logger: quiet });
    release.schedule(fake, "a", pattern, ({ attempt }) => attempts.push(attempt), { store, ...options });
    await fake.advance(60 * SECOND);
    assertEquals([attempts, release.jobsOf(fake)[0].last.outcome], [[], outcome]);
    await release.jobAdmin(fake).trigger("a");
    await fake.advance(SECOND);
    assertEquals(attempts, [1]);
  }
});
