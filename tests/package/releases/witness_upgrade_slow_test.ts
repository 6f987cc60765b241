/** Runs clusters in which today's package meets each release that has witnesses and jobs. */

import { assertEquals } from "@std/assert";
import { skipIf } from "../../tools.ts";
import { whyNoHistory } from "./history.ts";
import { bundleRelease, FOR_MEMBERS, install } from "./projects.ts";
import { RELEASES } from "../../../scripts/release/releases.ts";
import { Stores, whyNo } from "./stores.ts";
import { holdTableStatements } from "./table_upgrade.ts";
import { witnessUpgradeBreaks } from "./witness_upgrade.ts";

const why = await whyNoHistory() ?? await whyNo("postgres");

Deno.test(skipIf(why, "with Postgres, a rolling upgrade and the way back keep one leader"), async (t) => {
  await using stack = new AsyncDisposableStack();
  const [today, stores] = [stack.use(await install([FOR_MEMBERS])), stack.use(new Stores())];
  // The releases take turns. On a busy machine, a dozen members that start at once answer too late for their leases.
  for (const { commit } of RELEASES.filter((each) => each.stores)) {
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
