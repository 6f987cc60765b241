/** Rolls three fixed voters from the last release to today's package, and back. */

import { assertEquals } from "@std/assert";
import { LAST_RELEASE } from "../../../scripts/release/releases.ts";
import { skipIf } from "../../tools.ts";
import { whyNoHistory } from "./history.ts";
import { bundleRelease, install } from "./projects.ts";
import { upgradeBreaks } from "./upgrade.ts";

const NAME = "a rolling upgrade and the way back keep one leader, and no lease expires";

Deno.test(skipIf(await whyNoHistory(), NAME), async () => {
  using today = await install([]);
  using release = await bundleRelease(LAST_RELEASE.commit);
  assertEquals(await upgradeBreaks(release, today), []);
});
