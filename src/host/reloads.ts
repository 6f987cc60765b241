/**
 * Warns when a development server evaluates a module again, and the member of the last evaluation still runs.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import { isHotReloaded, optionalVariable } from "../base/permission.ts";
import type { Options } from "../options/options.ts";

/** The key of the registry of members. It is global, because a reload may evaluate this module again too. */
const MEMBERS = Symbol.for("@polis/democracy/reloadable-members");
/** Matches the stack of code that Vite, SvelteKit or Next.js has loaded. */
const RELOADER = /node_modules[\\/](vite|@sveltejs[\\/]kit)[\\/]|[\\/]\.next[\\/]|webpack-internal:/u;
const RELOADED =
  "This process already has a member of this cluster, probably from before a reload, so work and jobs may run old " +
  "code. Keep the member on globalThis, and close the former one first, in a loop because reloads can overlap: " +
  "let former; while (former !== globalThis.democracy) { former = globalThis.democracy; await former?.close(); } " +
  "globalThis.democracy = new Democracy(options)";

/** What the warning needs of a member. */
interface ReloadableMember {
  /** Aborts during the member's close, or when it fails. */
  readonly over: AbortSignal;
  /** Whether the member has joined, and has not begun to close. */
  isRunning(): boolean;
  advise(text: string): void;
}

/**
 * Warns if a running member of this process was given the same cluster, id and address. Members that are created
 * together get no warning, because none has joined yet. Call this from the member's constructor, so that the stack
 * shows which tool has loaded the caller.
 */
export function warnOfReload(
  member: ReloadableMember,
  { cluster, id, source }: Partial<Pick<Options, "cluster" | "id" | "source">>,
): void {
  if (!isReloadable()) return;
  const members: Map<ReloadableMember, string> = Reflect.get(globalThis, MEMBERS) ?? new Map();
  Reflect.defineProperty(globalThis, MEMBERS, { value: members });
  const key = JSON.stringify([cluster, id, source]);
  if (members.entries().some(([other, otherKey]) => otherKey === key && other.isRunning())) member.advise(RELOADED);
  members.set(member, key);
  onAbort(member.over, () => members.delete(member));
}

/**
 * Whether a development server runs the caller. NODE_ENV alone does not show that, because many shells set it, so the
 * stack is checked too. Vitest is excluded, because it loads tests with Vite.
 */
function isReloadable(): boolean {
  if (isHotReloaded()) return true;
  return optionalVariable("NODE_ENV") === "development" && !optionalVariable("VITEST") &&
    RELOADER.test(String(new Error().stack));
}
