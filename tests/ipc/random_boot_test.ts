import { assert, assertEquals } from "@std/assert";
import { randomBoot } from "../../src/ipc/random_boot.ts";

Deno.test("boots do not repeat, and each of their 16 digits varies", () => {
  const boots = Array.from({ length: 1000 }, randomBoot);
  assertEquals(new Set(boots).size, boots.length);
  assert(boots.every((boot) => /^[\da-f]{16}$/u.test(boot)));
  for (let digit = 0; digit < 16; digit++) assertEquals(new Set(boots.map((boot) => boot[digit])).size, 16);
});
