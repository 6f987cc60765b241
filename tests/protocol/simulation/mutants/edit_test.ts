import { assertEquals, assertThrows } from "@std/assert";
import { edit } from "./edit.ts";

const TEXT = `
export function ready(self: Self): boolean {
  if (self.closed) return false;
  return self.alive && self.voter;
}
export async function later() {
  return await 1;
}
class Pool {
  constructor(size) {
    this.size = size + 1;
  }
  next(): void {
    this.used++;
    this.kept += 1;
  }
}
`;

Deno.test("a function is replaced, and its replacement can call it", async () => {
  const text = edit(TEXT, { of: "ready", instead: "(real, self) => !real(self)" })!;
  const changed = await import(`data:application/typescript,${encodeURIComponent(text)}`);
  assertEquals(changed.ready({ closed: true }), true);
  const waiting = edit(TEXT, { of: "later", instead: "async (real) => await real() + 1" })!;
  assertEquals(await (await import(`data:application/typescript,${encodeURIComponent(waiting)}`)).later(), 2);
});

Deno.test("an operand, an if, or a method's statement can be removed", () => {
  const has = (without: string[], of = "ready") => edit(TEXT, { of, without });
  assertEquals(has(["voter"])?.includes("self.alive && true;"), true);
  assertEquals(has(["closed"])?.includes("closed"), false);
  assertEquals(has(["used"], "Pool.next")?.includes("used"), false);
});

Deno.test("a name is swapped for another in one function only", () => {
  assertEquals(edit(TEXT, { of: "ready", swap: ["alive", "dead"] })?.includes("self.dead && self.voter"), true);
});

Deno.test("an expression is swapped, in a constructor too", () => {
  assertEquals(edit(TEXT, { of: "ready", swap: ["self.alive", "true"] })?.includes("return true && self.voter"), true);
  assertEquals(edit(TEXT, { of: "Pool.constructor", swap: ["size + 1", "0"] })?.includes("this.size = 0;"), true);
});

Deno.test("planting reports a missing function, a missing part or an ambiguous match", () => {
  assertEquals(edit(TEXT, { of: "unready", instead: "() => true" }), undefined);
  assertThrows(() => edit(TEXT, { of: "ready", without: ["nobody"] }), Error, "0 parts");
  assertThrows(() => edit(TEXT, { of: "Pool.next", without: ["used", "kept"] }), Error, "0 parts");
  assertThrows(() => edit(TEXT, { of: "ready", swap: ["nobody", "somebody"] }), Error, "does not mention nobody");
});
