/** `democracy status --witness`, on a local witness. */

import { assertEquals, assertMatch } from "@std/assert";
import { recordStatus } from "../../src/cli/commands/record_status.ts";
import { openOutside } from "../../src/cli/witness/outside_store.ts";
import { formatJob, NO_RUN } from "../../src/jobs/records/record.ts";
import { addName } from "../../src/jobs/records/names.ts";
import { StoreClient } from "../../src/jobs/records/client.ts";
import { formatRecord } from "../../src/wire/record_text.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { printedBy } from "./printed.ts";

const voter = (digit) => ({ address: `10.0.0.${digit}:1`, boot: digit.repeat(16), place: "" });
const set = (number, digits) => ({ number, timeout: 1000, outage: 15_000, voters: [...digits].map(voter) });
const BLANK = { lineage: "a".repeat(16), version: 7, notice: true, floor: 0, outage: 15_000, sets: [], ended: [] };
const FULL = { ...BLANK, sets: [set(1, "12"), set(5, "23")], ended: [voter("1").boot] };
const textOf = (record) => formatRecord({ record, key: "5ec7".repeat(16) });

/** Stores the texts of the voters and of the job "a", and shows them. */
async function statusOf({ voters, job, json }) {
  using folder = temporaryFolder();
  const values = { witness: { kind: "local", name: "shop" }, witnessDirectory: `${folder.cwd}/witness`, json };
  const { witness } = await openOutside(values, {});
  const { signal } = new AbortController();
  if (voters !== undefined) await witness.swap("shop", undefined, voters, signal);
  if (job !== undefined) {
    const store = witness.jobs ?? witness;
    await store.swap("shop/jobs/a", undefined, job, signal);
    await addName(StoreClient.withoutMember(store), "shop", "a", { signal });
  }
  return await printedBy(() => recordStatus(values, {}));
}

Deno.test("the last set holds the voters, the others are outgoing, and the key is not shown", async () => {
  const shown = (digit, ended) => ({ source: voter(digit).address, boot: voter(digit).boot, pid: null, ended });
  assertEquals(JSON.parse((await statusOf({ voters: textOf(FULL), json: true })).stdout), {
    cluster: "shop",
    version: 7,
    notice: true,
    voters: [shown("2", false), shown("3", false)],
    outgoing: [shown("1", true)],
    jobs: [],
  });
});

Deno.test("the exit code and the text tell what the store holds", async () => {
  const job = formatJob(NO_RUN);
  const rows = [
    [{}, 3, /^no record/u],
    [{ voters: textOf(BLANK) }, 3, /is blank/u],
    [
      { voters: textOf(FULL) },
      0,
      /^version 7 .*\n +voter .*2\n +voter .*3\n +outgoing .*1 +ended\nnotice.*\n.*members/u,
    ],
    [{ voters: textOf(FULL).slice(0, -2) }, 65, /^$/u],
    [{ job }, 0, /^(?!no record)./u],
    [{ voters: textOf(BLANK), job }, 3, /is blank/u],
  ];
  for (const [texts, expected, pattern] of rows) {
    const { code, stdout, stderr } = await statusOf(texts);
    assertEquals([code, stderr !== ""], [expected, expected === 65], stdout + stderr);
    assertMatch(stdout, pattern);
  }
});
