/**
 * Checks liveness. Suppose that an eligible voter stays connected to a quorum of voters that are out of quarantine, and
 * that all earlier leases have expired. Some member must then lead within five timeouts, regardless of other links and
 * weights.
 *
 * @module
 */

import { DEFAULT_ELECTION, type ElectionName } from "../../src/core/message/message.ts";
import { Failure } from "./failure.ts";
import type { Machine } from "./machine.ts";
import type { World } from "./world.ts";

/** The liveness bound in timeouts. */
const BOUND = 5;
/** Timeouts until any earlier lease has expired, allowing for a slow clock. */
const LEASE = 1.02;
/** Maximum delay on a healthy link, as a fraction of the interval. */
const PROMPT = 0.25;

/** Checks every interval that a leader exists if one could be elected. */
export class Liveness<MemberState> {
  /** The longest avoidable vacancy in timeouts, for the default election and for named elections. */
  worst = 0;
  worstNamed = 0;
  /** When each election last had a leader. */
  readonly #ledAt = new Map<ElectionName, number>();

  constructor(readonly world: World<MemberState>) {}

  /** Schedules checks until `end`. */
  watch(end: number): void {
    const { world } = this;
    if (world.plan.quorum === "none") return;
    const look = (): void => {
      this.#look();
      if (world.now + world.plan.interval <= end) world.timeline.after(world.plan.interval, look);
    };
    world.timeline.after(world.plan.interval, look);
  }

  #look(): void {
    const { world: { now, judge, machines, plan: { elections = [] } } } = this;
    const vacancy = this.#vacancyOf(DEFAULT_ELECTION, judge.believers(now).length > 0, () => true);
    this.worst = Math.max(this.worst, vacancy);
    for (const election of elections) {
      const isLed = machines.some((machine) => machine.termIn(election, now) !== undefined);
      const named = this.#vacancyOf(election, isLed, (machine) => machine.standsIn(election));
      this.worstNamed = Math.max(this.worstNamed, named);
    }
  }

  /**
   * Returns how many timeouts an election has been vacant although a candidate could have won. Throws if that exceeds
   * the bound.
   */
  #vacancyOf(election: ElectionName, isLed: boolean, stands: (machine: Machine<MemberState>) => boolean): number {
    const { world: { now, voters, plan: { timeout } } } = this;
    if (isLed) this.#ledAt.set(election, now);
    const ledAt = this.#ledAt.get(election) ?? 0;
    if (now - ledAt <= LEASE * timeout) return 0;
    let longest = 0;
    for (const machine of voters) {
      if (!stands(machine)) continue;
      const since = Math.max(ledAt, this.#ableSince(machine)) + LEASE * timeout;
      const vacancy = (now - since) / timeout;
      longest = Math.max(longest, vacancy);
      if (vacancy <= BOUND) continue;
      const which = election === DEFAULT_ELECTION ? "" : ` "${election}"`;
      const text = `nobody has led${which} for ${
        vacancy.toFixed(2)
      } timeouts, though ${machine.plan.name} reaches a quorum`;
      throw new Failure(now, "liveness", text);
    }
    return longest;
  }

  /** Returns the time since which a voter has been electable, or Infinity. */
  #ableSince(machine: Machine<MemberState>): number {
    const { world: { voters, quorum, network, enrolment, plan: { interval } } } = this;
    if (!machine.plan.eligible || machine.settledSince === Infinity) return Infinity;
    const most = PROMPT * interval;
    const reached = voters.flatMap((other) => {
      if (other === machine || other.settledSince === Infinity) return [];
      const forth = network.cleanSince(machine.index, other.index, most);
      const back = network.cleanSince(other.index, machine.index, most);
      return Math.max(other.settledSince, forth, back);
    }).sort((a, b) => a - b);
    // Its own vote counts toward the quorum.
    const last = quorum === 1 ? 0 : reached[quorum - 2] ?? Infinity;
    return Math.max(machine.settledSince, last, enrolment.settlesAt);
  }
}
