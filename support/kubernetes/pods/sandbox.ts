/**
 * Runs a module with a network, process ids and a temporary folder of its own. So it may add firewall rules, and leaves
 * nothing behind.
 *
 * @module
 */

import { Interruption } from "../../harness/interruption.ts";
import { reasonAgainst } from "../../harness/netns/ability.ts";
import { capture, follow, mustRun, NPM_IMPORTS, print } from "../../base/process.ts";

/** The first half of the pods' addresses. The API server refuses 127.0.0.0/8 in an EndpointSlice. */
export const POD_NETWORK = "10.77";

const NAMESPACES = ["--net", "--pid", "--mount-proc", "--kill-child"];
const SET_UP = `ip link set lo up && ip addr add ${POD_NETWORK}.0.1/16 dev lo && exec "$@"`;

/** Returns why this machine cannot make a sandbox, or undefined if it can. */
export async function reasonAgainstSandbox(): Promise<string | undefined> {
  const reason = await reasonAgainst();
  if (reason !== undefined) return reason;
  const { ok, stderr } = await capture("unshare", [...NAMESPACES, "true"]);
  return ok ? undefined : `this machine cannot create namespaces: ${stderr.trim()}`;
}

/** Resolves with the module's exit code. */
export async function runInSandbox(module: string, args: readonly string[]): Promise<number> {
  await mustRun(Deno.execPath(), ["cache", NPM_IMPORTS, module]);
  using interruption = new Interruption();
  const folder = await Deno.makeTempDir({ prefix: "democracy_sandbox_" });
  const command = ["sh", "-c", SET_UP, "sh", Deno.execPath(), "run", "-A", "--quiet", NPM_IMPORTS, module, ...args];
  const sandbox = follow("unshare", [...NAMESPACES, ...command], { env: { TMPDIR: folder } }, print);
  interruption.signal.addEventListener("abort", () => sandbox.kill());
  const { code } = await sandbox.ended;
  await Deno.remove(folder, { recursive: true });
  return interruption.exitCode ?? code;
}
