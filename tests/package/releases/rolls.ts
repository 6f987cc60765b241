/**
 * Runs clusters in which today's package meets a release.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { skipIf } from "../../tools.ts";
import { type Group, rolledIn } from "./coverage.ts";
import { whyNoHistory } from "./history.ts";
import { bundleRelease, FOR_MEMBERS, install } from "./projects.ts";
import { RELEASES } from "../../../scripts/release/releases.ts";
import { Stores, whyNo } from "./stores.ts";
import { holdTableStatements } from "./table_upgrade.ts";
import { upgradeBreaks } from "./upgrade.ts";
import { witnessUpgradeBreaks } from "./witness_upgrade.ts";

/** Registers the group's rolls among the releases that have today's wire format. */
export async function testRolls(group: Group): Promise<void> {
  const why = await whyNoHistory();
  for (const { commit } of rolledIn(group, RELEASES.slice(1))) {
    Deno.test(
      skipIf(why, `${commit}: a rolling upgrade and the way back keep one leader, and no lease expires`),
      async () => {
        using today = await install([]);
        using release = await bundleRelease(commit);
        assertEquals(await upgradeBreaks(release, today), []);
      },
    );
  }
}

/** Registers the group's rolls among the releases that have witnesses and jobs. */
export async function testWitnessRolls(group: Group): Promise<void> {
  const why = await whyNoHistory() ?? await whyNo("postgres");
  Deno.test(skipIf(why, "with Postgres, a rolling upgrade and the way back keep one leader"), async (t) => {
    await using stack = new AsyncDisposableStack();
    const [today, stores] = [stack.use(await install([FOR_MEMBERS])), stack.use(new Stores())];
    // The releases take turns. On a busy machine, a dozen members that start at once answer too late for their leases.
    for (const { commit } of rolledIn(group, RELEASES.filter((each) => each.stores))) {
      const release = stack.use(await bundleRelease(commit));
      await t.step(`${commit}: each firing runs once`, async () => {
        await using store = await stores.open("postgres");
        assertEquals(await witnessUpgradeBreaks(release, today, store), []);
      });
      if (commit === "0becef5") {
        const name = `${commit}: the documented statements move its table, and let it use the new one`;
        await t.step(name, () => holdTableStatements(release, today, stores));
      }
    }
  });
}
