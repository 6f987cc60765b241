/** Runs clusters in which today's package meets each release that has its wire format. */

import { assertEquals } from "@std/assert";
import { skipIf } from "../../tools.ts";
import { whyNoHistory } from "./history.ts";
import { bundleRelease, install } from "./projects.ts";
import { RELEASES } from "../../../scripts/release/releases.ts";
import { upgradeBreaks } from "./upgrade.ts";

const why = await whyNoHistory();

for (const { commit } of RELEASES.slice(1)) {
  Deno.test(
    skipIf(why, `${commit}: a rolling upgrade and the way back keep one leader, and no lease expires`),
    async () => {
      using today = await install([]);
      using release = await bundleRelease(commit);
      assertEquals(await upgradeBreaks(release, today), []);
    },
  );
}
