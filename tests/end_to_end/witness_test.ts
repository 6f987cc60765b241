/** Members with a witness in real workers and processes. */

import { assertEquals, assertMatch } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { capture, NPM_IMPORTS, ROOT } from "../../scripts/harness/process.ts";
import { until } from "../../scripts/harness/waiting.ts";

Deno.test("members find each other through the record, and the last one leads alone", async () => {
  let text;
  const witness = { read: () => text, swap: (_, expected, next) => text === expected && (text = next) === next };
  const join = () => new Democracy({ cluster: "billing", source: "127.0.0.1:0", witness, broadcast: false });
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

Deno.test("a voter records its end on close() and on signals, and warns if it exits without", async () => {
  const ways = ["close", "SIGTERM", "SIGINT", "exit", "exit alone"];
  const program = ["run", "-A", "--quiet", "--no-check", NPM_IMPORTS, `${ROOT}/tests/end_to_end/witness_member.ts`];
  const runs = await Promise.all(ways.map((way) => capture(Deno.execPath(), [...program, way], { timeout: 60_000 })));
  const ends = runs.map(({ stdout, code }) => [JSON.parse(stdout.trim().split("\n").at(-1)).ended.length, code]);
  assertEquals(ends, [[1, 0], [1, 143], [1, 130], [0, 0], [0, 0]]);
  assertEquals(runs.slice(0, 3).map(({ stderr }) => stderr), ["", "", ""]);
  for (const { stderr } of runs.slice(3)) {
    assertMatch(stderr, /exits before close\(\) has resolved.*wait for one "outage"/);
  }
});
