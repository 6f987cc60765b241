/**
 * Observers of a simulation.
 *
 * @module
 */

import type { Effect } from "../../../src/core/effect.ts";
import type { Machine, Packet } from "./machine.ts";

/** Transforms a datagram in transit without changing its message. */
export type Carry = (packet: Packet) => Packet | undefined;

/** The parts of a machine that a spectator may read. */
export type Watched = Pick<
  Machine<unknown>,
  "index" | "boot" | "plan" | "phase" | "alive" | "view" | "clock" | "believes" | "leader"
>;

/** Callbacks for observing a simulation. */
export interface Spectator {
  line?: (time: number, member: string, text: string) => void;
  /** Called when a machine's state may have changed. */
  noticed?: (machine: Watched, time: number) => void;
  /** Called when a directed link is cut or restored. */
  linked?: (from: string, to: string, cut: boolean, time: number) => void;
  /** Called before an effect is applied. */
  told?: (machine: Watched, effect: Effect, time: number) => void;
  /** Whether to trace individual datagrams. */
  readonly verbose?: boolean;
}
