/**
 * External programs that some tests need and that may not be installed.
 *
 * @module
 */

import { capture } from "../support/base/process.ts";

/** An external program and the package that provides it. */
export interface Tool {
  readonly program: string;
  /** Arguments that make the program exit with code 0 and have no side effects. */
  readonly probe: readonly string[];
  /** The name of the Debian package, if there is one. */
  readonly debian?: string;
}

/** Registers a test that needs a program. If the program is missing, skips the test and adds the reason to its name. */
export async function toolTest(
  { program, probe, debian }: Tool,
  name: string,
  body: (t: Deno.TestContext) => Promise<void>,
): Promise<void> {
  if ((await capture(program, probe)).ok) return Deno.test(name, body);
  const why = `${program} is not installed${debian === undefined ? "" : `; it is in Debian's package ${debian}`}`;
  Deno.test(skipIf(why, name), body);
}

/** Names a test or step, and skips it if there is a reason. */
export function skipIf(reason: string | false | undefined, name: string): { name: string; ignore: boolean } {
  return { name: reason ? `${name} (skipped: ${reason})` : name, ignore: Boolean(reason) };
}
