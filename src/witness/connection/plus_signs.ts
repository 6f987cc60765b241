/**
 * Decides whether a + in a URL's parameter means a plus or a space. The drivers read a space, but released versions of
 * this library read a plus. A + therefore stays a plus, so that a URL that works keeps naming the same database. It
 * becomes a space only where a plus cannot work.
 *
 * @module
 */

import { statSync } from "node:fs";
import { optional } from "../../base/permission.ts";

const FILE_PARAMETER = /^(?:ssl(?:rootcert|cert|key|identity)|tls\w+File)$/iu;

/** Chooses between the two readings of a parameter's value. */
export function plusOrSpace(name: string, plus: string, space: string): string {
  if (plus === space) return plus;
  // A plus cannot work between the switches in Postgres's `options`, or in the JSON or PEM syntax of mysql2's `ssl`.
  if (name === "options") return /^\+|(?:^| )-c\+|\+-[-c]/u.test(plus) ? space : plus;
  if (name === "ssl") return /-BEGIN\+|":\+/u.test(plus) ? space : plus;
  const exists = (path: string): boolean => optional({ name: "read", path }, () => statSync(path)) !== undefined;
  return FILE_PARAMETER.test(name) && !exists(plus) && exists(space) ? space : plus;
}
