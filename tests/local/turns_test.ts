import { assertEquals, assertRejects } from "@std/assert";
import { takeTurns } from "../../src/witness/local/turns.ts";

Deno.test("a swap waits for its earlier copies, until they end or are given up", async () => {
  const [inTurn, begun, deadline] = [takeTurns(), [], new AbortController()];
  const { signal } = new AbortController();
  const swap = (write, name) => inTurn(write, signal, () => Promise.resolve(begun.push(name)));
  const hung = inTurn("a", deadline.signal, () => new Promise(() => {}));
  const waiting = [swap("a", "second"), swap("a", "third")];
  await swap("b", "other");
  assertEquals(begun, ["other"]);
  deadline.abort(new Error("late"));
  await assertRejects(() => hung, Error, "late");
  await Promise.all(waiting);
  assertEquals(begun, ["other", "second", "third"]);
});
