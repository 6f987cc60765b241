/**
 * Makes _facts_: values that the kernel (`lease/` and `voters/`) must believe because it cannot check them, such as
 * times and received messages. This file is in the core's top layer, so the policy in its folders cannot import it.
 *
 * @module
 */

import type { Fact } from "./util/access.ts";

/**
 * Marks a value as true for the kernel. A false value can give two leaders, so `docs/internals/protocol.md` lists each
 * caller.
 */
export function fact<Value>(value: Value): Fact<Value> {
  return value as Fact<Value>;
}
