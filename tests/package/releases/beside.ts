/**
 * Steps that mostly wait.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { skipIf } from "../../tools.ts";

/** Runs a step beside others, unless `why` gives a reason. It fails with the breaks that it finds. */
export function beside(
  t: Deno.TestContext,
  why: string | undefined,
  name: string,
  find: () => Promise<string[]>,
): Promise<boolean> {
  const fn = async () => assertEquals(await find(), []);
  return t.step({ ...skipIf(why, name), fn, sanitizeOps: false, sanitizeResources: false, sanitizeExit: false });
}
