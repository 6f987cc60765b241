import { assertEquals } from "@std/assert";
import { WitnessRoute } from "../../src/worker/witness_route.ts";

const READ = { type: "witness", ticket: { isWrite: false } };
const write = (expected) => ({ type: "witness", ticket: { isWrite: true }, swap: { expected, next: "next" } });

Deno.test("what the witness's thread cannot confirm is left to the blocked main thread", () => {
  const seen = [];
  let isBlocked = true;
  const route = new WitnessRoute({
    isBlocked: () => isBlocked,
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
  after({ error: "refused" });
  for (isBlocked of [false, true]) route.review();
  route.send(write("ours"));
  assertEquals(seen, ["thread"], "the next block starts afresh");
});
