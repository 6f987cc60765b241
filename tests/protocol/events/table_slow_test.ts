import { assertEquals } from "@std/assert";
import { IS_FULL_RUN } from "../../../support/base/full_run.ts";
import { PARTS } from "./placements.ts";
import { cellsIn, formatTable, TABLE_FILE } from "./table.ts";

/** Returns the cells of one part of the table, from a thread of its own. */
function measure(part) {
  const worker = new Worker(new URL("./worker.ts", import.meta.url), { type: "module", name: part });
  return new Promise((resolve, reject) => {
    worker.onmessage = ({ data }) => resolve(data);
    worker.onerror = (event) => (event.preventDefault(), reject(new Error(event.message)));
  }).finally(() => worker.terminate());
}

Deno.test("each ordinary event costs what the table says", async () => {
  const measured = (await Promise.all(Object.keys(PARTS).map(measure))).flat();
  const unmeasured = IS_FULL_RUN ? [] : cellsIn(await Deno.readTextFile(TABLE_FILE));
  const actual = formatTable(new Map([...unmeasured, ...measured]));
  if (Deno.env.get("UPDATE_TRANSCRIPTS") === "1") await Deno.writeTextFile(TABLE_FILE, actual);
  const expected = await Deno.readTextFile(TABLE_FILE);
  const recorded = cellsIn(expected);
  const changes = [...cellsIn(actual)].filter(([name, cell]) => cell !== recorded.get(name));
  assertEquals(
    changes.map(([name, cell]) => `${name}: ${cell} instead of ${recorded.get(name)}`),
    [],
    "If that is the price that you intend, rewrite tests/protocol/events/table.txt as its first lines say",
  );
  assertEquals(actual, expected);
});
