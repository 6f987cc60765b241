/**
 * Makes the test's own process look like a service on a hosting platform.
 *
 * @module
 */

import { hasControllingTerminal, TEST_VARIABLES } from "../src/witness/proofs/hosting.ts";
import { temporaryFolder } from "./repository_copy.ts";

/** Why this process cannot look like a service, if so. */
export const WHY_NOT_HOSTED: string | undefined =
  hasControllingTerminal() || [Deno.stdin, Deno.stdout, Deno.stderr].some((io) => io.isTerminal())
    ? "it runs in a terminal"
    : undefined;

/** Sets these variables and a new home directory, and hides the signs of CI, until the result is disposed. */
export function hosted(variables: Readonly<Record<string, string>>): Disposable {
  const stack = new DisposableStack();
  const { cwd } = stack.use(temporaryFolder());
  const hidden = Object.fromEntries(TEST_VARIABLES.map((name) => [name, ""]));
  for (const [name, value] of Object.entries({ ...hidden, HOME: cwd, USERPROFILE: cwd, ...variables })) {
    const former = Deno.env.get(name);
    Deno.env.set(name, value);
    stack.defer(() => former === undefined ? Deno.env.delete(name) : Deno.env.set(name, former));
  }
  return stack;
}
