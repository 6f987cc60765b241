/**
 * Records a simulation as changes for the page, in true time.
 *
 * @module
 */

import type { Change, Phase } from "../../../src/ui/page/change.ts";
import type { Phase as MachinePhase } from "./machine.ts";
import type { SeedPlan } from "../faults/seed_plan.ts";
import type { Spectator, Watched } from "./spectator.ts";

const PHASES: Readonly<Record<MachinePhase, Phase>> = {
  down: "down",
  running: "up",
  paused: "paused",
  suspended: "suspended",
};

/** The smallest deadline change that counts as a renewal, in ms. */
const RENEWED = 0.01;

interface Belief {
  readonly token: number;
  readonly from: number;
  until: number;
}

interface Told {
  phase: Phase | undefined;
  follows: string | null;
  belief: Belief | undefined;
}

/** Records one seed. */
export class PageRecorder implements Spectator {
  readonly changes: Change[] = [];
  readonly #told = new Map<string, Told>();
  readonly #cuts = new Set<string>();

  constructor({ machines }: SeedPlan) {
    for (const { name: id, weight, address: source, eligible } of machines) {
      this.changes.push({ kind: "member", at: 0, id, weight, source, eligible });
      this.changes.push({ kind: "phase", at: 0, id, phase: "down" }, { kind: "follow", at: 0, id, leader: null });
      this.#told.set(id, { phase: "down", follows: null, belief: undefined });
    }
  }

  /** Converts a trace line to a note. */
  line(at: number, id: string, text: string): void {
    // Skip events that every member emits. The page already shows their result.
    if (/^(view|leader|added|removed)\b/.test(text)) return;
    const tone = text.startsWith("ELECTED") ? "good" : /^(\* (?!all links)|RESIGNED)/.test(text) ? "bad" : "plain";
    this.changes.push({ kind: "note", at, id, text: text.replace(/^\* /, ""), tone });
  }

  /** Records any changes in a machine's state. */
  noticed(machine: Watched, time: number): void {
    const { name: id } = machine.plan;
    const told = this.#told.get(id);
    if (told === undefined) return;
    const phase = PHASES[machine.phase];
    // Record the end of its leadership before the phase change.
    this.#believe(id, told, machine, time);
    if (phase !== told.phase) this.changes.push({ kind: "phase", at: time, id, phase });
    told.phase = phase;
    const leader = machine.alive ? machine.leader()?.id ?? null : null;
    if (leader !== told.follows) this.changes.push({ kind: "follow", at: time, id, leader });
    told.follows = leader;
  }

  /** Records that a directed link was cut or restored. */
  linked(from: string, to: string, cut: boolean, time: number): void {
    const key = `${from} ${to}`;
    if (this.#cuts.has(key) === cut) return;
    if (cut) this.#cuts.add(key);
    else this.#cuts.delete(key);
    this.changes.push({ kind: "link", at: time, id: from, to, cut });
  }

  /** Finishes the recording and closes leaderships whose leases have expired. */
  end(time: number): void {
    for (const [id, told] of this.#told) {
      if (told.belief !== undefined && told.belief.until < time) this.#yield(id, told, told.belief.until);
    }
    this.changes.sort((one, other) => one.at - other.at);
  }

  #believe(id: string, told: Told, machine: Watched, time: number): void {
    const { view, clock } = machine;
    const { belief } = told;
    const token = machine.believes(time) ? view.term : undefined;
    if (belief !== undefined && (token !== belief.token || belief.until < time)) {
      this.#yield(id, told, Math.min(time, belief.until));
    }
    if (token === undefined) return;
    const until = Math.min(clock.whenMonotonic(view.deadline), clock.whenWall(view.wallDeadline));
    const held = told.belief;
    if (held !== undefined && (held.until === until || Math.abs(held.until - until) < RENEWED)) return;
    told.belief = { token, from: held?.from ?? time, until };
    this.changes.push({ kind: "lead", at: time, id, token, from: told.belief.from, until });
  }

  #yield(id: string, told: Told, at: number): void {
    told.belief = undefined;
    this.changes.push({ kind: "yield", at, id });
  }
}
