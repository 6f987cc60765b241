/**
 * The relay program. It delays, reorders and duplicates datagrams between members. It prints its counters for each line
 * on stdin and exits when stdin closes.
 *
 * @module
 */

import process from "node:process";
import { Relay } from "../../../support/harness/relay.ts";
import { readLines } from "../../../support/harness/lines.ts";
import type { Deeds, Manners } from "./relay_process.ts";

const { bound, at, jitter, twice }: Manners = JSON.parse(Deno.args[0] ?? "");
const relay = new Relay();

relay.delays = (): number[] => {
  const copies = Math.random() < twice ? 2 : 1;
  return Array.from({ length: copies }, () => Math.random() * jitter);
};

function tell({ passed, doubled, overtaken }: Deeds): void {
  console.log(JSON.stringify({ passed, doubled, overtaken }));
}

await relay.open(bound, at);
tell(relay);
for await (const _ of readLines(process.stdin)) tell(relay);
process.exit(0);
