/**
 * Opens the Leases and the state file that a release left.
 *
 * @module
 */

import { existsSync, rmSync } from "node:fs";
import { FakeApiServer, type Json } from "../../kubernetes/fake/api_server.ts";
import { fixturePath, readFixture, writeFixture } from "./fixtures.ts";
import { type Project, runIn } from "./projects.ts";

const LEASES = "/apis/coordination.k8s.io/v1/namespaces/shop/leases";
/** The new leader's clock is this far behind, in ms, so that only the stored data keeps tokens from falling. */
const BEHIND = 60_000;
/** Votes count by address, so the port is fixed. It lies below those that other tests use. */
const MEMBER = { source: "127.0.0.1:19411", interval: 100, timeout: 2000, patience: 30_000 };

interface StoredLease {
  readonly election?: string;
  readonly token: number;
  readonly lease: Json & { readonly metadata: { readonly name: string } };
}

interface Led {
  readonly name: string;
  readonly token: number;
  readonly waited: number;
}

/** Runs a program that prints JSON. */
async function ask<Answer>(project: Project, program: string, request: object): Promise<Answer> {
  const { ok, stdout, stderr } = await runIn(project, [program, JSON.stringify(request)]);
  if (!ok) throw new Error(stderr.slice(-1000));
  return JSON.parse(stdout);
}

/** Has the release write its Leases and its state file. */
export async function writeTokens(commit: string, release: Project): Promise<void> {
  await using api = await FakeApiServer.start();
  const leases = [];
  for (const election of [undefined, "invoices", "Bücher/2"]) {
    const token = await ask(release, "lease.mjs", { options: api.options, term: Date.now(), election });
    leases.push({ election, token, lease: api.requests("write").at(-1)?.body });
  }
  writeFixture(commit, "leases.json", leases);
  const leads = await ask<Led[]>(release, "state.mjs", { ...MEMBER, state: fixturePath(commit, "state") });
  writeFixture(commit, "tokens.json", Object.fromEntries(leads.map(({ name, token }) => [name, token])));
}

/** Returns each Lease of the release on which today's token would not be the next one. */
export async function leaseBreaks(commit: string, today: Project): Promise<string[]> {
  const stored: StoredLease[] = readFixture(commit, "leases.json");
  await using api = await FakeApiServer.start();
  const breaks: string[] = [];
  for (const { election, token, lease } of stored) {
    api.put(`${LEASES}/${lease.metadata.name}`, lease);
    const next = await ask(today, "lease.mjs", { options: api.options, term: token - BEHIND, election });
    if (next !== token + 1) breaks.push(`the Lease ${lease.metadata.name} has token ${token}, and the next is ${next}`);
  }
  return breaks;
}

/** Returns what today's code loses of the release's state file. */
export async function stateBreaks(commit: string, today: Project): Promise<string[]> {
  if (!existsSync(fixturePath(commit, "state"))) return [];
  const tokens: Record<string, number> = readFixture(commit, "tokens.json");
  const state = `${today.cwd}/state`;
  rmSync(state, { force: true });
  await Deno.copyFile(fixturePath(commit, "state"), state);
  // A member that does not trust the file would wait out this quarantine.
  const request = { ...MEMBER, state, quarantine: 600_000, wall: tokens[""]! - BEHIND };
  const leads = await ask<Led[]>(today, "state.mjs", request).catch((error: Error) => error);
  if (leads instanceof Error) return [`the state file does not open: ${leads.message}`];
  return judgeState(tokens, leads);
}

/** Returns each stored token or vote that these leads have ignored. */
export function judgeState(tokens: Readonly<Record<string, number>>, leads: readonly Led[]): string[] {
  return leads.flatMap(({ name, token, waited }) => [
    ...token > tokens[name]! ? [] : [`the token of "${name}" fell from ${tokens[name]} to ${token}`],
    ...waited >= MEMBER.timeout ? [] : [`the stored vote in "${name}" was not kept`],
  ]);
}
