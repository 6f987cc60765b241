/** A member reports its lead only with a token that was minted for that very term. */

import { assertEquals } from "@std/assert";
import { LIMITS } from "../../src/base/limits.ts";
import { MintGate } from "../../src/worker/mint_gate.ts";

const lead = (term, leading = true) => ({ kind: "lead", leading, term });
const elected = (token) => ({ kind: "elected", token });
const leader = (id, token) => ({ kind: "leader", leader: id && { id, token } });
const resigned = (token) => ({ kind: "resigned", token });

/** The gate of the member "a", which has won term 5. */
function won() {
  const asked = [];
  const gate = new MintGate("a", (term) => asked.push(term));
  const pass = (...effects) => effects.flatMap((effect) => gate.pass(effect));
  return { gate, asked, pass, told: pass(lead(5), elected(5), leader("a", 5)) };
}

Deno.test("a lead is withheld until its token comes, and is then reported with that token", () => {
  const { gate, asked, pass, told } = won();
  assertEquals([told, pass(lead(5)), asked, gate.isMinted(5)], [[lead(5, false)], [lead(5, false)], [5], false]);
  assertEquals(pass({ kind: "relocate" }), [{ kind: "relocate" }]);
  assertEquals(gate.minted(5, 90), [lead(90), elected(90), leader("a", 90)]);
  assertEquals([gate.isMinted(5), gate.isMinted(6)], [true, false]);
  assertEquals(pass(lead(5), elected(5), leader("a", 5)), [lead(90), elected(90), leader("a", 90)]);
  assertEquals(pass(lead(5, false), resigned(5), leader()), [lead(5, false), resigned(90), leader()]);
  assertEquals(asked, [5]);
});

Deno.test("a token serves no other term and no other member", () => {
  const { gate, asked, pass } = won();
  assertEquals([gate.minted(4, 90), gate.minted(6, 90)], [[], []]);
  gate.minted(5, 90);
  const named = [["a", 5], ["a", 6], ["b", 5]].map(([id, token]) => gate.named({ id, token }).token);
  assertEquals(named, [90, 6, 5]);
  assertEquals([pass(lead(6), elected(6)), asked], [[lead(6, false)], [5, 6]]);
  assertEquals(gate.minted(6, 91), [lead(91), elected(91)]);
});

Deno.test("a lead that ends before its token cancels the request, and is never reported", () => {
  const { gate, asked, pass } = won();
  assertEquals([pass(lead(5, false), resigned(5), leader()), asked], [[lead(5, false)], [5, null]]);
  assertEquals(gate.minted(5, 90), []);
  pass(lead(6));
  assertEquals(gate.minted(6, 91), [lead(91)]);
});

Deno.test("another leader is reported at once, in place of the withheld one", () => {
  const { gate, pass } = won();
  assertEquals(pass(leader("b", 6)), [leader("b", 6)]);
  assertEquals(gate.minted(5, 90), [lead(90), elected(90)]);
});

Deno.test("if the term rises during the wait, each event comes once, with the new term's token", () => {
  const { gate, pass } = won();
  pass(lead(7), leader("a", 7));
  assertEquals([gate.minted(5, 90), gate.minted(7, 91)], [[], [lead(91), elected(91), leader("a", 91)]]);
});

Deno.test("the term catches up with a higher token that peers would accept, once for each accepted token", () => {
  const highest = 1000 + LIMITS.clockLead;
  const cases = [[5, 5], [5, 6], [4, 6], [5, highest], [5, highest + 1]];
  assertEquals(cases.map(([term, token]) => won().gate.catchUp(term, token, 1000)), [false, true, false, true, false]);
  const { gate } = won();
  assertEquals([gate.catchUp(5, 6, 0), gate.catchUp(5, 7, 0)], [true, false]);
  gate.minted(5, 7);
  assertEquals(gate.catchUp(5, 8, 0), true);
});
