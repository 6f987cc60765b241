/** A service of 0.16.0 with `local()`, on a platform that 0.16.0 has missed, does what the refusal says. */

import { assertEquals, assertRejects } from "@std/assert";
import { WitnessError } from "../../../../mod.ts";
import { hosted, WHY_NOT_HOSTED } from "../../../hosted.ts";
import { skipIf } from "../../../tools.ts";
import { whyNoHistory } from "../history.ts";
import { loadFormer, migrates, today } from "./migration.ts";

const lack = await whyNoHistory() ?? WHY_NOT_HOSTED;

Deno.test(skipIf(lack, "the directory that the refusal names keeps the records of 0.16.0"), async () => {
  const former = await loadFormer();
  const run = (code, options) => migrates(code, code.local("billing", options));
  for (const variables of [{ CLOUD_RUN_WORKER_POOL: "billing" }, { DYNO: "web.1", CI: "true" }]) {
    using _platform = hosted(variables);
    assertEquals(await run(former), true);
    const { message } = await assertRejects(() => run(today), WitnessError);
    const [, directory] = /set "directory" to "(.+?)"/u.exec(message);
    for (const code of [former, today]) assertEquals(await run(code, { directory }), false);
  }
});
