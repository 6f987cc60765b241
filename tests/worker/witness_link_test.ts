import { assertEquals, assertMatch } from "@std/assert";
import { parseRecord } from "../../src/wire/record_text.ts";
import { WitnessLink } from "../../src/worker/witness_link.ts";

Deno.test("the late answer to an earlier write is not taken for a swap that has changed nothing", () => {
  const { record } = parseRecord(Deno.readTextFileSync(new URL("../wire/witness_record_1.txt", import.meta.url)), "c");
  const link = new WitnessLink("c", { keyFor() {}, redact: (text) => text }, () => {});
  const [first, second] = [7, 8].map((version) =>
    link.callFor({
      ticket: { isWrite: true, sentAt: { now: version } },
      swap: { base: { ...record, version }, next: { ...record, version: version + 1 } },
    })
  );
  link.take({ ticket: first.ticket, text: first.swap.next }, () => {});
  assertEquals(link.failure, undefined);
  link.take({ ticket: second.ticket, text: first.swap.next }, () => {});
  assertMatch(link.failure.error, /unchanged/u);
});
