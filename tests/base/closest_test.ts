import { assertEquals } from "@std/assert";
import { closestTo } from "../../src/base/closest.ts";

Deno.test("two swapped letters are one slip, wherever they are", () => {
  for (const typed of ["ysnc", "snyc", "sycn", "syn", "SYNC"]) assertEquals(closestTo(typed, ["seed", "sync"]), "sync");
  for (const typed of ["yscn", "cyns", ""]) assertEquals(closestTo(typed, ["seed", "sync"]), undefined);
});
