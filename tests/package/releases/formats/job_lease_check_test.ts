/** A member that knows only `democracy-job` 1 must not take over a run that has a lease in its record. */

import { assertEquals } from "@std/assert";
import * as today from "../../../../src/jobs/mod.ts";
import { memoryNetwork } from "../../../../src/testing/mod.ts";
import { quiet } from "../../../../support/harness/members.ts";
import { skipIf } from "../../../tools.ts";
import { loadRelease, whyNoHistory } from "../history.ts";

const SECOND = 1000;
const DECLARE = {
  schedule: ({ schedule }, member, work, store) => schedule(member, "a", "*/20 * * * * *", work, { store }),
  runOnce: ({ runOnce }, member, work, store) => runOnce(member, "a", work, { store }).catch(() => {}),
};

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
  const release = await loadRelease("0becef5", "jobs/mod", "testing/mod");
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
