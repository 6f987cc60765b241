import { assertEquals } from "@std/assert";
import { Leads } from "../../src/worker/leads.ts";

Deno.test("only a lease that shrinks, or a lead that moves to a shorter one, is worth a report", () => {
  const leads = new Leads({}, () => {});
  const lease = (slot, generation, deadline) => {
    leads.prolong({ slot, generation, deadline, wallDeadline: deadline }, deadline);
    return leads.takeShortened();
  };
  const lead = (slot, generation, leading = true) => {
    leads.show({ leading, term: 1, slot, generation });
    return leads.takeShortened();
  };
  assertEquals([lease(1, 1, 800), lead(1, 1), lease(1, 1, 900), lease(1, 1, 700)], [false, false, false, true]);
  assertEquals([lease(2, 2, 600), lead(2, 2), lead(1, 1)], [false, true, false]);
  assertEquals([lead(1, 1, false), lease(1, 3, 500), lead(1, 3)], [false, false, false]);
});
