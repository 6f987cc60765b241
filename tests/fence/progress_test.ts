import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { formatSaved, parseSaved, progressIn, withProgress } from "../../src/fence/progress.ts";

const holderAt = (at, isTriggered = false) => ({ firing: { at, isTriggered } });

Deno.test("a schedule keeps 16 firings of each kind, and refuses only what it may have dropped", () => {
  let saved = withProgress({}, holderAt(5, true), "triggered");
  for (let at = 10; at <= 180; at += 10) saved = withProgress(saved, holderAt(at), at);
  const found = [10, 15, 20, 21, 30].map((at) => progressIn(saved, holderAt(at)));
  assertEquals(found, [undefined, undefined, undefined, { value: undefined }, { value: 30 }]);
  assertEquals(progressIn(saved, holderAt(5, true)), { value: "triggered" });
});

Deno.test("in any order, a firing finds its last save or is refused, and never right after that save", () => {
  fc.assert(fc.property(fc.array(fc.tuple(fc.nat(50), fc.boolean()), { minLength: 200 }), (firings) => {
    const lastSaves = new Map();
    let text = "";
    for (const [index, firing] of firings.entries()) {
      const [saved, holder] = [parseSaved(text), holderAt(...firing)];
      const found = progressIn(saved, holder);
      if (found === undefined) continue;
      assertEquals(found.value, lastSaves.get(String(firing)));
      lastSaves.set(String(firing), index);
      text = formatSaved(withProgress(saved, holder, index));
      assertEquals(progressIn(parseSaved(text), holder), { value: index });
      assert(Object.values(parseSaved(text)).every(({ kept }) => kept.length <= 16));
    }
  }));
});
