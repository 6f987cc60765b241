import { assertEquals } from "@std/assert";
import { WitnessRoute } from "../../src/worker/witness_route.ts";

const READ = { type: "witness", ticket: { isWrite: false } };
const write = (expected) => ({ type: "witness", ticket: { isWrite: true }, swap: { expected, next: "next" } });

Deno.test("what the witness's thread cannot confirm is left to the blocked main thread", () => {
  const seen = [];
  const route = new WitnessRoute({
    isBlocked: () => true,
    isKnownLineage: (text) => text === "ours",
    post: () => seen.push("main"),
    onAnswer: ({ text, error }) => seen.push(error === undefined ? text : "error"),
  });
  const port = { postMessage: () => seen.push("thread") };
  route.setPort(port);
  const after = (answer) => {
    port.onmessage({ data: { ...READ, ...answer } });
    for (const call of [READ, write("ours"), write(undefined)]) route.send(call);
    return seen.splice(0);
  };
  for (const answer of [{ text: undefined }, { text: "theirs" }, { error: "refused" }]) {
    assertEquals(after(answer), ["main", "error", "thread", "main", "main"]);
    assertEquals(after({ text: "ours" }), ["ours", "thread", "thread", "main"]);
  }
});
