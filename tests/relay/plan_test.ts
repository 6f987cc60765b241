import { assertEquals } from "@std/assert";
import { DEFAULTS } from "../../src/base/limits.ts";
import { withTraits } from "../../src/contracts/store_traits.ts";
import { planThread } from "../../src/relay/main/plan.ts";

/** What a leader survives without its witness: `shortOutage`, less the drift and the time between two reads. */
const LONGEST_BLOCK = 7333;

/** Returns the plan, followed by the levels of the lines that it logs. */
function planned(thread, stallTimeout) {
  const levels = [];
  const settings = { stallTimeout, drift: 0.1, witness: { shortOutage: 10_000 } };
  return [planThread(withTraits({}, { thread }), settings, (level) => levels.push(level)), ...levels];
}

Deno.test("the witness's thread runs all the time only if the main thread may block for too long", () => {
  const offer = { locate: () => "share" };
  assertEquals(planned(offer, LONGEST_BLOCK), [{ share: "share", isLasting: false }]);
  assertEquals(planned(offer, LONGEST_BLOCK + 1), [{ share: "share", isLasting: true }]);
});

Deno.test("a missing thread is logged only if it is needed, and as a warning only if the user has asked for that", () => {
  const broken = {
    locate() {
      throw new Error("no module");
    },
  };
  for (const thread of [undefined, broken]) {
    const plans = [LONGEST_BLOCK, LONGEST_BLOCK + 1, DEFAULTS.stallTimeout].map((ms) => planned(thread, ms));
    assertEquals(plans, [[undefined], [undefined, "warn"], [undefined, "info"]]);
  }
  assertEquals(planned("needless", LONGEST_BLOCK + 1), [undefined]);
});
