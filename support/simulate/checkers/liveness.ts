/**
 * Checks liveness. Suppose that an eligible voter stays connected to a quorum of voters that are out of quarantine, and
 * that all earlier leases have expired. Some member must then lead within five timeouts, regardless of other links and
 * weights. This holds in every election. A member that is no longer listed must give up all its leads.
 * The time counts from the end of any work that a running member is finishing, so a stale flag fails the check.
 *
 * @module
 */

import { DEFAULT_ELECTION, type ElectionName } from "../../../src/core/message/message.ts";
import { Failure } from "./failure.ts";
import type { Machine } from "../world/machine.ts";
import type { World } from "../world/world.ts";
import { slowly } from "../world/world_plan.ts";

/** The liveness bound in timeouts. */
export const BOUND = 5;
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
    const look = (): void => {
      for (const machine of world.machines) this.#expectHandOver(machine);
      // With a witness a vacancy may last for outages, which `recovers` checks.
      if (world.plan.quorum !== "none" && world.plan.witness === undefined) this.#look();
      if (world.now + world.plan.interval <= end) world.timeline.after(world.plan.interval, look);
    };
    world.timeline.after(world.plan.interval, look);
  }

  #look(): void {
    const { world: { now, judge, machines, plan: { elections = [] } } } = this;
    const vacancy = this.#vacancyOf(DEFAULT_ELECTION, judge.believers(now).length > 0);
    this.worst = Math.max(this.worst, vacancy);
    for (const election of elections) {
      const isLed = machines.some((machine) => machine.termIn(election, now) !== undefined);
      const named = this.#vacancyOf(election, isLed);
      this.worstNamed = Math.max(this.worstNamed, named);
    }
  }

  /** A member whose own list does not tell it that it was removed has until the end of the rollout to find out. */
  #expectHandOver(machine: Machine<MemberState>): void {
    const { world: { now, enrolment, plan: { work = 0, timeout } } } = this;
    if (!machine.alive || !enrolment.isRemoved(machine.plan) || machine.list !== enrolment.list) return;
    const since = Math.max(Math.min(machine.intent.delistedSince, enrolment.settlesAt), machine.settledSince);
    if (now <= since + work + timeout || !(machine.believes(now) || machine.ledAt(now).length > 0)) return;
    throw new Failure(now, "delisted", `${machine.plan.name} still leads, though it was removed from the list`);
  }

  /**
   * Returns how many timeouts an election has been vacant although a candidate could have won. Throws if that exceeds
   * the bound.
   */
  #vacancyOf(election: ElectionName, isLed: boolean): number {
    const { world: { now, voters, plan, plan: { timeout } } } = this;
    const lease = slowly(plan, timeout);
    const isFinishing = this.world.machines.some(({ phase, intent }) =>
      phase === "running" && intent.finishing.has(election)
    );
    if (isLed || isFinishing) this.#ledAt.set(election, now);
    const ledAt = this.#ledAt.get(election) ?? 0;
    if (now - ledAt <= lease) return 0;
    let longest = 0;
    for (const machine of voters) {
      const since = Math.max(ledAt, machine.intent.willingSince(election), this.#ableSince(machine)) + lease;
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
    if (machine.settledSince === Infinity) return Infinity;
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
