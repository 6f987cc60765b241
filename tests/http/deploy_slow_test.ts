/** One rolling deploy of real processes with the manual's drain. `deno task bench --only deploys` plays twenty. */

import { assert, assertEquals } from "@std/assert";
import { deploy } from "../../scripts/bench/requests/deploy.ts";
import { installShop } from "../../scripts/bench/requests/shop.ts";

/** Long enough that a busy machine ends no lease and no wait. */
const TIMES = { options: { timeout: 5000, patience: 5000 }, hold: 30_000 };

Deno.test("in a deploy, no request fails, runs twice or overlaps", async () => {
  const settings = { folder: await installShop(), node: "node", ...TIMES };
  const forms = ["Express", "Deno"];
  const runs = forms.map((form) => deploy({ ...settings, form }, { deploys: 1, lag: 500 }));
  await Promise.allSettled(runs);
  for (const [index, form] of forms.entries()) {
    const { failures, doubled, overlapping, moves, log } = await runs[index];
    assertEquals({ failures, doubled, overlapping }, { failures: [], doubled: 0, overlapping: 0 }, `${form}: ${log}`);
    assert(moves > 0, `the lead of ${form} should have moved`);
  }
});
