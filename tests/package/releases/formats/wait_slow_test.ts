/** Today's members go on from the field `stood` that a release has stored. */

import { SYSTEM_CLOCK } from "../../../../src/base/clock.ts";
import { MemoryWitness } from "../../../../src/testing/memory_witness.ts";
import { skipIf } from "../../../tools.ts";
import { keepsWait } from "../../../witness/subjects/long_wait.ts";
import { MEMBER_MODULES } from "../../../witness/subjects/stepped_cluster.ts";
import { loadRelease, whyNoHistory } from "../history.ts";

Deno.test(skipIf(await whyNoHistory(), "a wait that 0.7.0 has begun goes on"), async () => {
  await keepsWait(new MemoryWitness(SYSTEM_CLOCK), await loadRelease("2d318ad2", ...MEMBER_MODULES));
});
