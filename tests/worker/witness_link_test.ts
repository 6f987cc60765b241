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

Deno.test("a record counts as lost only if a request that was sent after its first sight finds none", () => {
  const text = Deno.readTextFileSync(new URL("../wire/witness_record_1.txt", import.meta.url));
  let losses = 0;
  const link = new WitnessLink("c", { takeStored() {} }, () => losses++);
  const read = (now) => link.callFor({ ticket: { isWrite: false, sentAt: { now } } });
  const answer = ({ ticket }, text) => link.take({ ticket, text }, () => {});
  const [slow, overtaking] = [read(1), read(2)];
  answer(slow, text);
  answer(overtaking, undefined);
  assertEquals(losses, 0);
  const [before, after] = [read(3), read(4)];
  answer(before, text);
  answer(after, undefined);
  assertEquals(losses, 1, "these two overlap as well, but the record existed before both");
});
