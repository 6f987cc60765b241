/**
 * Advice for a user whose home holds another user's folders, as after a start as root with this user's `HOME`. Outside
 * the home, a folder may rightly belong to a service, so nobody is told to take it.
 *
 * @module
 */

import { statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, sep } from "node:path";
import process from "node:process";
import { optional } from "../../base/permission.ts";

const ROOT_USER = 0;

/** Why a path cannot be used, and how to repair it. Both are clauses for an error's message. */
export interface Fault {
  readonly why: string;
  readonly repair: string;
}

/** Says how to take `path` back from its owner. Returns undefined unless it is inside this user's own home. */
export function takeBackAdvice(path: string): string | undefined {
  const user = process.geteuid?.();
  const home = optional({ name: "sys", kind: "homedir" }, homedir);
  if (user === undefined || !home || !path.startsWith(join(home, sep))) return undefined;
  // Root with another user's HOME must not take that user's folders. Deno may withhold the home's owner.
  const owner = ownerOf(home);
  if (owner === undefined ? user === ROOT_USER : owner !== user) return undefined;
  const quoted = `'${path.replaceAll("'", `'\\''`)}'`;
  return `stop that user's members, and take it back with: sudo chown -R ${user} ${quoted}`;
}

/**
 * Explains why this user may not look at `path`, if a parent in the home belongs to root. `local()` creates missing
 * parents, such as `~/.local`, for their owner alone.
 */
export function faultOfParent(path: string): Fault | undefined {
  let parent = dirname(path);
  while (ownerOf(parent) === undefined && parent !== dirname(parent)) parent = dirname(parent);
  const repair = ownerOf(parent) === ROOT_USER ? takeBackAdvice(parent) : undefined;
  if (repair === undefined) return undefined;
  return { why: `root owns ${JSON.stringify(parent)}, which this user may not enter`, repair };
}

function ownerOf(path: string): number | undefined {
  return optional({ name: "read", path }, () => statSync(path).uid);
}
