/** Runs clusters in which today's package meets each release that has its wire format. */

import { beside } from "./beside.ts";
import { unless, whyNoHistory } from "./history.ts";
import { bundleRelease, FOR_MEMBERS, install } from "./projects.ts";
import { RELEASES } from "./releases.ts";
import { Stores, whyNo } from "./stores.ts";
import { holdTableStatements } from "./table_upgrade.ts";
import { upgradeBreaks } from "./upgrade.ts";
import { witnessUpgradeBreaks } from "./witness_upgrade.ts";

Deno.test(unless(await whyNoHistory(), "a rolling upgrade and the way back keep one leader"), async (t) => {
  await using stack = new AsyncDisposableStack();
  const [today, stores] = [stack.use(await install([FOR_MEMBERS])), stack.use(new Stores())];
  const noPostgres = await whyNo("postgres");
  const steps = [];
  for (const { commit, stores: kinds } of RELEASES.slice(1).reverse()) {
    const release = stack.use(await bundleRelease(commit));
    if (kinds !== undefined) {
      steps.push(beside(t, noPostgres, `${commit}: with Postgres, each firing runs once`, async () => {
        await using store = await stores.open("postgres");
        return await witnessUpgradeBreaks(release, today, store);
      }));
    }
    if (commit === "0becef5") {
      const name = `${commit}: the documented statements move its table, and let it use the new one`;
      steps.push(beside(t, noPostgres, name, () => holdTableStatements(release, today, stores).then(() => [])));
    }
    await beside(t, undefined, `${commit}: with fixed voters, no lease expires`, () => upgradeBreaks(release, today));
  }
  await Promise.all(steps);
});
