import { assertEquals, assertMatch } from "@std/assert";
import { NO_QUORUM, type QuorumReport, type VoterInfo } from "../../src/ipc/quorum.ts";
import { QuorumWatch } from "../../src/worker/diagnostics/quorum_watch.ts";

const SILENT: QuorumReport = {
  ...NO_QUORUM,
  needed: 2,
  size: 3,
  reachable: 1,
  voters: [silent(8, null), silent(9, 1000)],
};
const FULL: QuorumReport = { ...SILENT, isQuorum: true, reachable: 3, voters: [] };

function silent(host: number, since: number | null): VoterInfo {
  const source = `10.0.0.${host}:12345`;
  return { source, id: null, self: false, state: "silent", since, until: null, reason: null };
}

const lines: string[] = [];
const newWatch = () => new QuorumWatch(1000, (level, event, text) => lines.push(`${level} ${event} ${text}`));

/** Calls `watch.look` with the same time on both clocks, and returns what it logs. */
function look(watch: QuorumWatch, report: QuorumReport, now: number): string | undefined {
  watch.look(report, report === FULL, now, now);
  return lines.pop();
}

Deno.test("a lost quorum is reported after two timeouts, with the missing voters", () => {
  const watch = newWatch();
  assertEquals(look(watch, SILENT, 10_000), undefined);
  assertEquals(look(watch, SILENT, 11_999), undefined, "some members start later than others");
  assertMatch(
    look(watch, SILENT, 12_000) ?? "",
    /: 1 of 3 voters answers, 2 are needed; silent: 10\.0\.0\.8:12345 \(never heard\), 10\.0\.0\.9:12345 \(for 11 s\); not known yet: the addresses of 1\. Check that /,
  );
});

Deno.test("a lasting outage is reported once, and as an error after 30 s", () => {
  const watch = newWatch();
  const told: number[] = [];
  for (let now = 0; now <= 1_300_000; now += 500) if (look(watch, SILENT, now) !== undefined) told.push(now);
  assertEquals(told, [2000, 30_000]);
});

Deno.test("a new outage is reported again, and a brief one is not", () => {
  const watch = newWatch();
  look(watch, SILENT, 0);
  assertEquals(look(watch, SILENT, 2000) === undefined, false, "the first outage should be reported");
  assertMatch(look(watch, FULL, 3000), /^info election-recovered .* after 3 s$/);
  assertEquals(look(watch, SILENT, 4000), undefined);
  assertEquals(look(watch, FULL, 5000), undefined, "a brief outage should not be reported");
  assertEquals(look(watch, SILENT, 6000), undefined);
  assertEquals(look(watch, SILENT, 8000) === undefined, false, "the third outage lasts long enough to be reported");
});

Deno.test("an outage is reported once more when discovery drops the silent voters, even if its answers flap", () => {
  const watch = newWatch();
  const dropped: QuorumReport = { ...SILENT, voters: [silent(8, null)] };
  look(watch, SILENT, 0);
  assertMatch(look(watch, SILENT, 2000) ?? "", /Check that/);
  assertMatch(look(watch, dropped, 30_000) ?? "", /Discovery lists fewer voters than the quorum needs/);
  assertEquals([look(watch, SILENT, 31_000), look(watch, dropped, 32_000)], [undefined, undefined]);
});
