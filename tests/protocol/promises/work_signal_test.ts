/** The order, the reason and the limits of the abort. `work_table_slow_test.ts` holds the rule itself. */

import { assert, assertEquals, assertMatch, fail } from "@std/assert";
import { FakeDemocracy, memoryNetwork } from "../../../src/testing/mod.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { aborted, KINDS, serve, TIMEOUT } from "./kinds.ts";

const scopeOf = (kind) => ({ election: kind === "default" ? undefined : "job" });
const fakeWith = (warnings) => new FakeDemocracy({ logger: collecting(warnings) });

const failing = (steps) => ({ signal }) => {
  signal.addEventListener("abort", () => steps.push(String(signal.reason)));
  throw new Error("broken");
};

for (const kind of KINDS) {
  Deno.test(`failed work of a ${kind} election is logged before its abort`, async () => {
    const steps = [];
    await using fake = fakeWith(steps);
    serve(kind, fake, failing(steps));
    await fake.elect(scopeOf(kind));
    assertMatch(steps[0], /failed; this member stands aside for 2000 ms/);
    assertEquals(steps[0].includes("may stay away from it for longer"), kind !== "default");
    assertEquals(steps.slice(1), ["AbortError: Lost the lead (token 1): failed"]);
  });

  Deno.test(`an error of the clean-up in a ${kind} election is logged, unless it only tells of the abort`, async () => {
    const cases = [
      [1, () => new TypeError("commit is not a function")],
      [1, () => undefined],
      [0, (reason) => reason],
      [0, () => new DOMException("stopped", "AbortError")],
      [0, () => Object.assign(new Error("canceled"), { code: "ERR_CANCELED" })],
      [0, (cause) => new Error("no answer", { cause })],
    ];
    for (const [count, errorFor] of cases) {
      const warnings = [];
      await using fake = fakeWith(warnings);
      serve(kind, fake, ({ signal }) => aborted(signal).then(() => Promise.reject(errorFor(signal.reason))));
      await fake.elect(scopeOf(kind));
      await fake.close();
      assertEquals(warnings.map((text) => /was stopping|failed to stop/.test(text)), Array(count).fill(true));
    }
  });

  Deno.test(`a disposable that the work of a ${kind} election returns is left alone, with one warning`, async () => {
    const disposables = [{ [Symbol.dispose]: fail }, { [Symbol.asyncDispose]: fail }];
    for (const result of [...disposables, () => {}, new DisposableStack(), null, 5, {}]) {
      const warnings = [];
      await using fake = fakeWith(warnings);
      serve(kind, fake, () => Promise.resolve(result));
      for (const act of ["elect", "lose", "elect"]) await fake[act](scopeOf(kind));
      assertEquals(
        warnings.map((text) => text.includes("nothing disposes of it")),
        disposables.includes(result) ? [true] : [],
      );
    }
  });
}

Deno.test("a failed lead() aborts, resigns and rejects, in that order", async () => {
  const steps = [];
  await using fake = fakeWith(steps);
  fake.on("resigned", () => steps.push("resigned"));
  await fake.elect();
  await fake.lead(failing(steps)).catch(() => steps.push("rejected"));
  assertEquals(steps, ["AbortError: Lost the lead (token 1): failed", "resigned", "rejected"]);
});

Deno.test("work that throws its caller's reason is not logged", async () => {
  const [warnings, cancel] = [[], new AbortController()];
  await using fake = fakeWith(warnings);
  const ended = fake.whileLeading(({ signal }) => aborted(signal).then(() => signal.throwIfAborted()), cancel);
  await fake.elect();
  cancel.abort("enough");
  await ended;
  assertEquals(warnings, []);
});

Deno.test("once lead() has resolved, only the end of the lead aborts its signal", async () => {
  await using fake = new FakeDemocracy();
  await fake.elect();
  const cancel = new AbortController();
  const { signal } = await fake.lead((lead) => lead, cancel);
  cancel.abort();
  assertEquals([signal.aborted, fake.isLeader()], [false, true]);
  await fake.lose({ reason: "stalled" });
  assertEquals(signal.reason.message, "Lost the lead (token 1): stalled");
});

Deno.test("each lead keeps the signals of 1000 returned calls of lead(), and of all other work", async () => {
  const warnings = [];
  await using fake = fakeWith(warnings);
  for (let round = 0; round < 2; round++) {
    await fake.elect();
    const [returned, others] = [[], []];
    while (returned.length < 1002) await fake.lead(({ signal }) => (void aborted(signal), returned.push(signal)));
    void fake.whileLeading(({ signal }) => others.push(signal));
    void fake.lead(({ signal }) => (others.push(signal), aborted(signal)));
    await fake.advance(0);
    await fake.lead(({ signal }) => Promise.reject(others.push(signal))).catch(() => {});
    await fake.advance(0);
    assertEquals(returned.findIndex((signal) => !signal.aborted), 1000);
    assertEquals(others.map((signal) => signal.aborted), [true, true, true]);
  }
  assertEquals(warnings.map((text) => text.includes("More than 1000 calls")), [true]);
});

Deno.test("work that has returned goes on if its successor cannot lead", async () => {
  await using fake = new FakeDemocracy();
  await fake.elect();
  const { signal } = await fake.lead((lead) => lead);
  await fake.resign({ to: "nobody" }).catch(() => {});
  assert(!signal.aborted && fake.isLeader());
});

Deno.test("the successor of work that has returned is heeded, whichever hand-over follows at once", async () => {
  const followers = [
    (member) => member.close(),
    (member) => member.update({ eligible: false }),
    (_, election) => election.resign(),
    (_, election) => election.withdraw?.(),
  ];
  for (const kind of ["default", "named"]) {
    for (const follow of followers) {
      await using network = memoryNetwork();
      const members = network.cluster(3);
      const served = members.map((member) => serve(kind, member, () => {}, { rank: "weight" }));
      await network.until(served[0].leads);
      await network.advance(TIMEOUT);
      void served[0].election.resign({ to: "member-2" });
      void follow(members[0], served[0].election);
      await network.advance(TIMEOUT / 2);
      assertEquals(served.map(({ leads }) => leads()), [false, false, true], `${kind}: ${follow}`);
    }
  }
});

Deno.test("a close during the stop of a failed shard still waits for that stop", async () => {
  await using network = memoryNetwork();
  const steps = [];
  for (const member of network.cluster(3)) {
    member.spread(["x"], {
      async start() {
        if (steps.push("start") > 1) return;
        await network.sleep(TIMEOUT);
        void network.sleep(100).then(() => member.close());
        throw new Error("broken");
      },
      stop: () => network.sleep(500).then(() => steps.push("stopped")),
    });
  }
  await network.until(() => steps.length === 3);
  assertEquals(steps, ["start", "stopped", "start"]);
});

Deno.test("an error of the clean-up does not hide a later failure with the same cause", async () => {
  const warnings = [];
  await using fake = fakeWith(warnings);
  void fake.whileLeading(async ({ token, signal }) => {
    if (token === 1) await aborted(signal);
    throw new Error("Connection terminated");
  });
  for (const act of ["elect", "lose", "elect"]) await fake[act]();
  assertEquals(warnings.map((text) => text.match(/stopping|stands aside/)[0]), ["stopping", "stands aside"]);
});

Deno.test("the manual's loop sends invoices only while its member leads", async () => {
  await using network = memoryNetwork();
  const [[member], sent] = [network.cluster(1), []];
  const sendNextInvoice = (token) => (sent.push(token === member.token), network.sleep(100));
  new Function("democracy", "sendNextInvoice", await docBlock("js", "// A loop"))(member, sendNextInvoice);
  await network.until(() => sent.length === 2);
  await member.resign();
  await network.advance(TIMEOUT);
  assertEquals(sent, [true, true]);
});

Deno.test("the manual's loop over items keeps the lead for a bad item, and gives it up for a broken member", async () => {
  await using network = memoryNetwork();
  const [democracy] = network.cluster(1);
  const unsent = new Set([{ id: 1 }, { id: 2, isBad: true }, { id: 3 }]);
  const [logged, reasons] = [[], []];
  democracy.on("resigned", ({ reason }) => reasons.push(reason));
  const scope = {
    democracy,
    console: { error: (text) => logged.push(text) },
    sleep: (ms) => network.sleep(ms),
    unsentInvoices: () => logged.length < 2 ? Promise.resolve([...unsent]) : Promise.reject(new Error("No database")),
    async send(invoice) {
      await network.sleep(100);
      if (invoice.isBad) throw new Error("No address");
      unsent.delete(invoice);
    },
  };
  new Function(...Object.keys(scope), await docBlock("js", "// One item fails alone"))(...Object.values(scope));
  await network.until(() => reasons.length > 0);
  assertEquals([...unsent].map(({ id }) => id), [2]);
  assertEquals([logged, reasons], [["Cannot send invoice 2:", "Cannot send invoice 2:"], ["failed"]]);
});
