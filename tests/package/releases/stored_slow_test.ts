/** Opens what each release stored with today's package. */

import { RELEASES } from "../../../scripts/release/releases.ts";
import { beside } from "./beside.ts";
import { skipIf } from "../../tools.ts";
import { whyNoHistory } from "./history.ts";
import { holdRecords } from "./opening.ts";
import { install } from "./projects.ts";
import { leaseBreaks, stateBreaks } from "./stored.ts";
import { opensTokens } from "./coverage.ts";

async function holdTokens(t: Deno.TestContext): Promise<void> {
  using today = await install([]);
  // The state files name one port, so they take turns.
  for (const { commit } of RELEASES.filter(opensTokens)) {
    const find = async () => [...await leaseBreaks(commit, today), ...await stateBreaks(commit, today)];
    await beside(t, undefined, `${commit}: its Leases and its state file`, find);
  }
}

Deno.test(skipIf(await whyNoHistory(), "what a release stored opens whole"), async (t) => {
  // One after the other, because the dozens of members that open the records would starve those with a state file.
  await holdTokens(t);
  await holdRecords(t);
});
