/**
 * In-process clusters on loopback. Every wait has a condition and a timeout.
 *
 * @module
 */

import { Democracy } from "../../mod.ts";
import type { Options } from "../../mod.ts";
import { freeAddresses } from "./addresses.ts";
import { until } from "./waiting.ts";

/**
 * For a test that never waits for a timeout. The members elect as soon as all have met, and no pause ends a lease. If
 * two of three elect first, the third neither votes nor leads for a whole timeout. So a test that stops a voter, or
 * chooses who leads, needs `EAGER`.
 */
export const STEADY = { interval: 100, timeout: 60_000, quarantine: "until-idle" } as const;

/** For a test that waits for a timeout to pass. The lease outlasts a machine's pause of two seconds. */
export const QUICK = { interval: 100, timeout: 3000 } as const;

/** `QUICK` without the wait at the start, for a test that needs every member to vote or lead. */
export const EAGER = { ...QUICK, quarantine: "until-idle" } as const;

/** The members that believe that they lead. */
export function leaders(members: readonly Democracy[]): Democracy[] {
  return members.filter((member) => member.isLeader());
}

/** Waits until one member leads, and all agree on it; returns it. */
export async function agreed(members: readonly Democracy[]): Promise<Democracy> {
  let leader: Democracy | undefined;
  await until("all agree on one leader", () => {
    const leading = leaders(members);
    leader = leading[0];
    return leading.length === 1 && members.every((member) => member.leader()?.id === leader?.id);
  });
  if (leader === undefined) throw new Error("No leader");
  return leader;
}

/** Runs a test with a cluster. Members have distinct ids, and the first is the heaviest. */
export async function withCluster(
  options: Partial<Options> | ((index: number) => Partial<Options>),
  test: (members: Democracy[]) => Promise<void>,
  { count = 3, onMember = () => {} }: { readonly count?: number; readonly onMember?: (member: Democracy) => void } = {},
): Promise<void> {
  const peers = await freeAddresses(count);
  const cluster = `test ${crypto.randomUUID()}`;
  const members = peers.map((source, index) =>
    new Democracy({
      ...QUICK,
      cluster,
      broadcast: cluster,
      source,
      peers,
      id: `m${index}`,
      weight: count - index,
      logger: quiet,
      ...(typeof options === "function" ? options(index) : options),
    })
  );
  members.forEach(onMember);
  try {
    await Promise.all(members.map((member) => member.ready));
    await test(members);
  } finally {
    await Promise.all(members.map((member) => member.close()));
  }
}

/** Logs nothing. */
export const quiet = { debug(): void {}, info(): void {}, warn(): void {}, error(): void {} };
