/**
 * Addresses for members on this machine.
 *
 * @module
 */

import { createSocket } from "node:dgram";
import process from "node:process";

/** Concurrent processes use separate port ranges, because a port stays unbound for a while after it is found free. */
const [LANE = 0, LANES = 1] = process.env.POLIS_LANE?.split("/").map(Number) ?? [];
const SHARE = Math.floor(12_000 / LANES);

/** Below the ephemeral range, so that the system does not assign a port between the check and its use. */
const PORTS = { first: 20_000 + LANE * SHARE, count: SHARE };
let nextPort = Math.floor(Math.random() * PORTS.count);

/** The environment that gives one of `count` child processes its own part of this process's ports. */
export function subLane(index: number, count: number): Record<string, string> {
  return { POLIS_LANE: `${LANE * count + index}/${LANES * count}` };
}

/** Addresses on loopback that were free a moment ago. */
export async function freeAddresses(count: number): Promise<string[]> {
  const addresses: string[] = [];
  for (let tries = 0; addresses.length < count; tries++) {
    if (tries > PORTS.count) throw new Error("No port is free");
    const port = PORTS.first + nextPort++ % PORTS.count;
    if (await isFree(port)) addresses.push(`127.0.0.1:${port}`);
  }
  return addresses;
}

function isFree(port: number): Promise<boolean> {
  const socket = createSocket("udp4");
  return new Promise((resolve) => {
    socket.once("error", () => socket.close(() => resolve(false)));
    socket.bind(port, "127.0.0.1", () => socket.close(() => resolve(true)));
  });
}
