import { assertEquals, assertMatch } from "@std/assert";
import { formatRecord, parseRecord } from "../../src/wire/record_text.ts";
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

/** A link that has read the record with `version` 7. `answer` returns what the core is told. */
function linked() {
  const { record } = parseRecord(Deno.readTextFileSync(new URL("../wire/witness_record_1.txt", import.meta.url)), "c");
  const textOf = (changes) => formatRecord({ record: { ...record, ...changes } });
  const link = new WitnessLink("c", { keyFor() {} }, () => {});
  const ask = (now, swap?) => link.callFor({ ticket: { isWrite: swap !== undefined, sentAt: { now } }, swap });
  const answer = ({ ticket }, result) => {
    let told;
    link.take({ ticket, ...result }, (event) => told = event);
    return told;
  };
  answer(ask(0), { text: textOf({ version: 7 }) });
  return { link, record, textOf, ask, answer };
}

Deno.test("an answer reaches the core with its own request's time, and a failure with no record", () => {
  const { textOf, ask, answer } = linked();
  const [first, second, third] = [ask(1), ask(2), ask(3)];
  const told = [
    answer(first, { text: textOf({ version: 8 }) }),
    answer(second, { error: "refused" }),
    answer(third, {}),
  ];
  assertEquals(told.map(({ ticket, record }) => [ticket.sentAt.now, record && record.version]), [
    [1, 8],
    [2, undefined],
    [3, null],
  ]);
});

Deno.test("a write expects the text of its own base, also after a newer one was read", () => {
  const { record, textOf, ask } = linked();
  const { swap } = ask(1, { base: { ...record, version: 6 }, next: { ...record, version: 7 } });
  assertEquals(swap.expected, textOf({ version: 6 }));
});

Deno.test("only a record of the lineage that was read is known", () => {
  const { link, textOf } = linked();
  const texts = [textOf({ version: 8 }), textOf({ lineage: "f".repeat(16) }), "no record", undefined];
  assertEquals(texts.map((text) => link.isKnownLineage(text)), [true, false, false, false]);
});
