/** One process has loaded the last release and today's package. */

import { assertEquals, assertRejects } from "@std/assert";
import { LAST_RELEASE } from "../../../scripts/release/releases.ts";
import { quiet } from "../../../support/harness/members.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";

const MODULES = ["api/democracy", "fence/mod", "http/mod", "jobs/mod", "testing/mod", "ui/mod", "witness/mod"];
const today = Object.assign({}, ...await Promise.all(MODULES.map((path) => import(`../../../src/${path}.ts`))));
const nothing = () => {};

Deno.test(skipIf(await whyNoHistory(), "what the other release has made is refused, and the rest works"), async (t) => {
  const release = await loadRelease(LAST_RELEASE.commit, ...MODULES);
  await using other = new release.FakeDemocracy({ logger: quiet });
  await using own = new today.FakeDemocracy({ logger: quiet });
  await Promise.all([other.elect(), own.elect()]);
  const lead = await other.lead((lead) => lead);
  const store = release.postgres("postgres://127.0.0.1:1/none");
  const uses = {
    schedule: () => today.schedule(other, "a", "* * * * *", nothing),
    runOnce: () => today.runOnce(other, "a", nothing),
    jobAdmin: () => today.jobAdmin(other),
    page: () => today.page(other),
    drain: () => today.drain(other, []),
    onLeader: () => today.onLeader(other.election("a"), nothing),
    onOwner: () => today.onOwner(other.spread(["b"], { start: nothing }), () => "b", nothing),
    fence: () => today.fence(nothing, lead),
    witness: () => new today.Democracy({ cluster: "a", source: "127.0.0.1:0", witness: store }),
    store: () => today.runOnce(own, "a", nothing, { store }),
  };
  for (const [name, use] of Object.entries(uses)) {
    await t.step(name, async () => void await assertRejects(async () => await use(), TypeError, "only one release"));
  }
  assertEquals([other.isLeader(), await own.lead(() => "led")], [true, "led"]);
});
