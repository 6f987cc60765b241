/** Opens what the older releases left in further stores. */

import { holdRecords } from "./opening.ts";

Deno.test("what an older release stored opens whole", (t) => holdRecords(t, "nightly"));
