/** A schedule of 0.16.0 in the zone `BST` does what the refusal says, and its record opens in the meantime. */

import { assertEquals, assertThrows } from "@std/assert";
import * as jobs from "../../../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../../../src/testing/mod.ts";
import { logged } from "../../../../support/harness/logged.ts";
import { mapStore } from "../../../../support/harness/map_store.ts";
import { skipIf } from "../../../tools.ts";
import { loadRelease, whyNoHistory } from "../history.ts";

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const today = { ...jobs, memoryNetwork };
const WAYS = {
  option: (zone) => ["0 9 * * *", { timezone: zone }],
  line: (zone) => [`CRON_TZ=${zone} 0 9 * * *`, {}],
};

/** Runs a member for a minute, `days` after the clock's start. Returns the firings that it has made up, and its warnings. */
async function deploy(code, store, days, [pattern, options]) {
  const [firings, { warnings, logger }] = [[], logged()];
  await using network = code.memoryNetwork();
  await network.advance(days * DAY);
  const [member] = network.cluster(1, { logger });
  const work = ({ at }) => void firings.push(at.toISOString().slice(5, 16));
  code.schedule(member, "report", pattern, work, { ...options, store, catchUp: "all" });
  await network.advance(60_000);
  await Promise.all([member.close(), network.advance(30_000)]);
  return { firings, warnings };
}

Deno.test(skipIf(await whyNoHistory(), "the zone that the refusal names keeps the times of 0.16.0"), async (t) => {
  const former = await loadRelease("84342e6a", "jobs/mod", "testing/mod");
  for (const [way, declare] of Object.entries(WAYS)) {
    await using fake = new FakeDemocracy();
    const [pattern, options] = declare("BST");
    const { message } = assertThrows(() => jobs.schedule(fake, "report", pattern, () => {}, options), RangeError);
    const [, zone] = /"([^"]+)" keeps its times/u.exec(message);

    for (const [when, code] of [["before the upgrade", former], ["with the upgrade", today]]) {
      await t.step(`${way}, ${when}`, async () => {
        const store = mapStore();
        await deploy(former, store, 0, declare("BST"));
        assertEquals((await deploy(former, store, 1, declare("BST"))).firings, ["01-01T03:00"]);
        const list = (reader) => reader.jobAdmin({ cluster: "democracy", store }).list();
        const [[listed], [expected]] = [await list(today), await list(former)];
        assertEquals([listed.timezone, new Date(listed.next).toISOString().slice(11, 16)], ["BST", "03:00"]);
        assertEquals([listed.pattern, listed.last.at], [expected.pattern, expected.last.at]);

        const { firings, warnings } = await deploy(code, store, 3, declare(zone));
        assertEquals(firings, ["01-02T03:00", "01-03T03:00"]);
        assertEquals(warnings.filter((text) => /pattern/u.test(text)), []);
        assertEquals((await deploy(today, store, 4, declare(zone))).firings, ["01-04T03:00"]);
      });
    }
  }
});
