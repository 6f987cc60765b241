/**
 * A + in a URL's parameter is a space to the drivers, and a plus to earlier releases. It stays a plus unless that cannot
 * work, so that no URL comes to name another database.
 *
 * @module
 */

import { statSync } from "node:fs";
import { optional } from "../../base/permission.ts";

const FILE_PARAMETER = /^(?:ssl(?:rootcert|cert|key|identity)|tls\w+File)$/iu;

/** Chooses between the two readings of a parameter's value. */
export function plusOrSpace(name: string, plus: string, space: string): string {
  if (plus === space) return plus;
  // Between the switches of Postgres, and in the JSON or the certificates of mysql2.
  if (name === "options") return /^\+|(?:^| )-c\+|\+-[-c]/u.test(plus) ? space : plus;
  if (name === "ssl") return /-BEGIN\+|":\+/u.test(plus) ? space : plus;
  const exists = (path: string): boolean => optional({ name: "read", path }, () => statSync(path)) !== undefined;
  return FILE_PARAMETER.test(name) && !exists(plus) && exists(space) ? space : plus;
}
