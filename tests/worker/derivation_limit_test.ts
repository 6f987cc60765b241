import { assertEquals } from "@std/assert";
import { LIMITS } from "../../src/base/limits.ts";
import { DerivationLimit } from "../../src/worker/derivation_limit.ts";

Deno.test("strangers and listed peers have separate budgets, and each voter one more datagram per interval", () => {
  const interval = 2;
  const voters = {
    proposal: { members: new Set(["observer", "voter 1", "voter 2"]) },
    set: { isVoter: (address) => address.startsWith("voter") },
  };
  const limit = new DerivationLimit({ context: { voters, config: { address: "self", interval } } }, 0);
  const { atOnce, perSecond } = LIMITS.derivations;
  const admitted = (source, now) => Array.from({ length: 2 * atOnce }).filter(() => limit.admits(source, now)).length;
  assertEquals(["stranger", "observer", "voter 1", "voter 2"].map((each) => admitted(each, 0)), [atOnce, atOnce, 1, 1]);
  assertEquals([admitted("voter 1", interval - 1), admitted("voter 1", interval)], [0, 1]);
  assertEquals(admitted("stranger", 1000), perSecond);
});
