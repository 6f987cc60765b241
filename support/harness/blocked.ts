/**
 * A leader that blocks its main thread for longer than its outage. If its witness allows, the thread is blocked during
 * the election too. This file is also that program.
 *
 * @module
 */

import { Democracy } from "../../mod.ts";
import { kindOfUrl, STORE_KINDS } from "../../src/witness/connection/kinds.ts";
import * as adapters from "../../src/witness/mod.ts";
import npmOnly from "../npm_only.import_map.json" with { type: "json" };
import { capture } from "../base/process.ts";
import { until } from "./waiting.ts";

/** The lease outlasts the delays of a busy machine. */
export const BLOCKED = { source: "127.0.0.1:0", timeout: 3000, outage: 9000, stallTimeout: 60_000, patient: false };

/** Blocks this thread without using a CPU. */
export function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

/** Blocks this thread until a confirmation from before has run out. */
export function outlastOutage(): void {
  block(BLOCKED.outage);
}

/** Blocks this thread from the turn after the members have joined, until all lead or have had their chance. */
export async function blockUntilLeaders(...members: Democracy[]): Promise<void> {
  await Promise.all(members.map(({ ready }) => ready));
  await new Promise((resolve) => setTimeout(resolve));
  for (let waited = 0; waited < BLOCKED.stallTimeout && !members.every((each) => each.isLeader()); waited += 20) {
    block(20);
  }
}

/** Takes a value for `--witness`, or an API server and a service account. Returns "kept\n", or all that was printed. */
export async function runBlocked(
  store: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  const imports = Object.fromEntries([
    ...Object.entries(npmOnly.imports).filter(([, target]) => target.startsWith("npm:")),
    ...Object.values(STORE_KINDS).map(({ packages: [name], fetched }) => [name, fetched]),
  ]);
  const map = `--import-map=data:application/json,${encodeURIComponent(JSON.stringify({ imports }))}`;
  const program = ["run", "-A", "--quiet", "--no-check", "--unstable-kv", map, import.meta.url, ...store];
  const { stdout, stderr, code, timedOut } = await capture(Deno.execPath(), program, { env, timeout: 120_000 });
  return stdout || `${stderr}It ${timedOut ? "timed out" : `ended with ${code}`}`;
}

async function witnessOf([url = "", serviceAccount]: string[]) {
  if (url.startsWith("local:")) {
    return adapters.local("blocked", { directory: Deno.env.get("DEMOCRACY_WITNESS_DIRECTORY") }).witness;
  }
  if (serviceAccount === undefined) return adapters[kindOfUrl(url)!.name](url, { proofs: false });
  const { kubernetes } = await import("../../src/kubernetes/kubernetes.ts");
  return kubernetes({ server: url, serviceAccount, witness: true }).witness!;
}

if (import.meta.main) {
  await using member = new Democracy({ ...BLOCKED, cluster: "blocked", witness: await witnessOf(Deno.args) });
  const needsMainThread = kindOfUrl(Deno.args[0]!) !== undefined || Deno.env.has("DEMOCRACY_FORMER_LOCK");
  if (needsMainThread) await until("it leads", () => member.isLeader());
  else await blockUntilLeaders(member);
  const token = member.token;
  outlastOutage();
  if (member.isLeader() && member.token === token) console.log("kept");
  else console.error(`It led under ${token}, and now ${member.isLeader() ? `under ${member.token}` : "does not"}`);
}
