import { assertEquals } from "@std/assert";
import { resignReasonOf } from "../../src/host/work/resign_reason.ts";
import { runOnce } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";

Deno.test("no wording passes for a reason to resign", () => {
  for (const reason of [new Error("The store has failed: closed"), "closed", null]) {
    assertEquals(resignReasonOf(AbortSignal.abort(reason)), undefined);
  }
});

Deno.test("the signals of a lead and of a job's run carry the reason", async () => {
  await using network = memoryNetwork();
  const [member] = network.cluster(1);
  const signals = [];
  const work = ({ signal }) => {
    signals.push(signal);
    return new Promise((resolve) => signal.addEventListener("abort", resolve));
  };
  void member.lead(work);
  runOnce(member, "a", work, { store: network.witness(), patience: 100 }).catch(() => {});
  await network.until(() => signals.length === 2);
  await member.close();
  assertEquals(signals.map(resignReasonOf), ["closed", "closed"]);
});
