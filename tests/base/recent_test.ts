import { assertEquals } from "@std/assert";
import { Recent } from "../../src/base/recent.ts";

function full(): Recent<number> {
  const recent = new Recent<number>(2);
  recent.set("a", 1);
  recent.set("b", 2);
  return recent;
}

Deno.test("Recent: get and set count as a use, and peek does not", () => {
  const cases: [use: (recent: Recent<number>) => unknown, kept: number[]][] = [
    [(recent) => recent.get("a", () => 9), [1, 3]],
    [(recent) => recent.set("a", 9), [9, 3]],
    [(recent) => assertEquals(recent.peek("a"), 1), [2, 3]],
  ];
  for (const [use, kept] of cases) {
    const recent = full();
    use(recent);
    recent.set("c", 3);
    assertEquals([...recent.values()], kept);
  }
});

Deno.test("Recent: a deleted value leaves its room to the next", () => {
  const recent = full();
  recent.delete("b");
  recent.set("c", 3);
  assertEquals([...recent.values()], [1, 3]);
});
