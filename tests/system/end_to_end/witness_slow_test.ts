/** Members with a witness in real workers and processes. */

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Democracy } from "../../../mod.ts";
import { capture, NPM_IMPORTS, ROOT } from "../../../support/base/process.ts";
import { until } from "../../../support/harness/waiting.ts";
import { withTraits } from "../../../src/contracts/store_traits.ts";
import { LACKS } from "../../../support/harness/system.ts";
import { skipIf } from "../../tools.ts";
import { QUICK } from "../../../support/harness/members.ts";

Deno.test("members find each other through the record, and the last one leads alone", async () => {
  let text;
  const witness = { read: () => text, swap: (_, expected, next) => text === expected && (text = next) === next };
  const join = () => new Democracy({ ...QUICK, cluster: "billing", source: "127.0.0.1:0", witness, broadcast: false });
  await using first = join();
  await using second = join();
  await until(
    "both vote",
    () => [first, second].every((member) => member.isReady() && member.quorum().reachable === 2),
  );
  await first.close();
  await until("the second leads alone", () => second.isLeader() && second.quorum().needed === 1);
  assertEquals(JSON.parse(text).sets.at(-1).voters.map(({ address }) => address), [second.source]);
});

Deno.test("a member waits for its witness to attach it, and only a word before its start shows that it is alone", async () => {
  const join = (attach) => {
    let text;
    const store = { read: () => text, swap: (_, expected, next) => text === expected && (text = next) === next };
    const timing = { timeout: 600_000, interval: 100, broadcast: false };
    return new Democracy({
      cluster: "billing",
      source: "127.0.0.1:0",
      witness: withTraits(store, { attach }),
      ...timing,
    });
  };
  const alone = { ended: [], gone: [], isAlone: true };
  let attachment;
  await using late = join((given) => Promise.resolve(attachment = given));
  await late.ready;
  attachment.onEnds(alone);
  await using first = join(({ onEnds }) => Promise.resolve(onEnds(alone)));
  await until("the first leads", () => first.isLeader());
  await until("the late one has read", () => late.quorum().witness.waitsFor === "founding");
  assertEquals([late.isLeader(), attachment.signal.aborted], [false, false]);
  await late.close();
  assertEquals(attachment.signal.aborted, true);
  await using refused = join(() => Promise.reject(new RangeError("not here")));
  await assertRejects(() => refused.ready, RangeError, "not here");
});

/** Lets a voter end in that way. Returns the number of ends in its last record, its exit code and its warnings. */
async function endBy(way: string): Promise<[number, number, string]> {
  const args = [
    "run",
    "-A",
    "--quiet",
    "--no-check",
    NPM_IMPORTS,
    `${ROOT}/tests/system/end_to_end/witness_member.ts`,
    way,
  ];
  const { stdout, code, stderr } = await capture(Deno.execPath(), args, { timeout: 60_000 });
  return [JSON.parse(stdout.trim().split("\n").at(-1)).ended.length, code, stderr];
}

Deno.test("a voter records its end on close(), and warns if it exits without", async () => {
  const [closed, ...exited] = await Promise.all(["close", "exit", "exit alone"].map(endBy));
  assertEquals(closed, [1, 0, ""]);
  for (const [ends, code, stderr] of exited) {
    assertEquals([ends, code], [0, 0]);
    assertMatch(stderr, /exits before close\(\) has resolved.*wait for one "outage"/);
  }
});

Deno.test(skipIf(LACKS.signals, "a voter records its end on a signal"), async () => {
  assertEquals(await Promise.all(["SIGTERM", "SIGINT"].map(endBy)), [[1, 143, ""], [1, 130, ""]]);
});
