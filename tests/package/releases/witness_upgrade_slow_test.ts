/** Rolls three members with a witness and jobs from the last release to today's package, and back. */

import { assertEquals } from "@std/assert";
import { LAST_RELEASE } from "../../../scripts/release/releases.ts";
import { skipIf } from "../../tools.ts";
import { whyNoHistory } from "./history.ts";
import { bundleRelease, FOR_MEMBERS, install } from "./projects.ts";
import { Stores, whyNo } from "./stores.ts";
import { witnessUpgradeBreaks } from "./witness_upgrade.ts";

const NAME = "with Postgres, a rolling upgrade and the way back keep one leader, and each firing runs once";

Deno.test(skipIf(await whyNoHistory() ?? await whyNo("postgres"), NAME), async () => {
  using today = await install([FOR_MEMBERS]);
  using release = await bundleRelease(LAST_RELEASE.commit);
  await using stores = new Stores();
  await using store = await stores.open("postgres");
  assertEquals(await witnessUpgradeBreaks(release, today, store), []);
});
