/**
 * The systems whose recovery is compared: this library with each store, and a lock in each.
 *
 * @module
 */

import type { Server } from "../../../support/harness/servers.ts";
import { DEFAULT_TIMING } from "../../../support/harness/stand.ts";
import type { Effort } from "../effort.ts";
import type { Program } from "../peers/contender.ts";
import { inNode } from "../peers/contenders.ts";
import { entriesFor, peerPackages } from "../peers/installs.ts";

/** The time between a member's polls, in ms. Dozens of members run at once, and must leave each other the CPU. */
const SAMPLING = 20;

/** A kind of server. */
export type StoreKind = "postgres" | "redis";

/** A column of the table. */
export interface System {
  readonly name: string;
  readonly store: StoreKind;
  /** Its file in `../peers/members`. */
  readonly kind: "witness" | "postgres" | "redlock";
}

/** All systems, in table order. */
export const SYSTEMS: readonly System[] = [
  { name: "Postgres witness", store: "postgres", kind: "witness" },
  { name: "Advisory lock", store: "postgres", kind: "postgres" },
  { name: "Redis witness", store: "redis", kind: "witness" },
  { name: "Redis lock", store: "redis", kind: "redlock" },
];

/** Whether the system is this library. */
export function isOurs({ kind }: System): boolean {
  return kind === "witness";
}

/** Returns the command that all members of a system run. */
export async function memberOf(system: System, { host, port }: Server, effort: Effort): Promise<Program> {
  const common = { host, port, packages: await peerPackages(), sampling: SAMPLING };
  if (!isOurs(system)) return inNode(system.kind, { ...common, ...DEFAULT_TIMING });
  // A smoke run has no time for the wait at a first start.
  const options = effort.judged ? {} : { patient: false };
  return inNode(system.kind, {
    ...common,
    ...await entriesFor("Node"),
    witness: system.store,
    cluster: "app",
    options,
  });
}
