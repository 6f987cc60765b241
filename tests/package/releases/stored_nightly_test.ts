/** Opens what the older releases left in further stores. */

import { skipIf } from "../../tools.ts";
import { whyNoHistory } from "./history.ts";
import { holdRecords } from "./opening.ts";

Deno.test(skipIf(await whyNoHistory(), "what an older release stored opens whole"), (t) => holdRecords(t, "nightly"));
