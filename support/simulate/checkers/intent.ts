/**
 * What a member has been told, so that the checkers know whether it should lead without reading its state.
 *
 * @module
 */

import type { InputEvent, MemberConfig, Ranking } from "../../../src/core/input.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../../../src/core/message/message.ts";
import { NO_STAKES, type Stakes, WORK_STAKES } from "../../../src/core/message/stake.ts";

/** How a member stands in one election. */
export interface Stance extends Ranking {
  /** The true time from which it may stand. It lies ahead while the member stands aside. */
  since: number;
  isLastResort: boolean;
  stakes: Stakes;
}

/** The wishes of one process's application, and its place on its own list. Times are true ms. */
export class Intent {
  weight: number;
  /** Since when it is eligible, or Infinity. */
  eligibleSince: number;
  /** Since when its own list, which once named it, does not. Otherwise Infinity. */
  delistedSince = Infinity;
  /** The elections in which it stands. */
  readonly stances = new Map<ElectionName, Stance>();
  /** The elections whose work is ending. */
  readonly ending = new Set<ElectionName>();
  /** The elections in which its peers may wait for the work of an expired lease. */
  readonly finishing = new Set<ElectionName>();
  /** The elections in which another member's application has named it as the successor. */
  readonly chosen = new Set<ElectionName>();
  readonly #address: string;
  #wasListed = false;

  constructor({ address, weight, eligible }: Pick<MemberConfig, "address" | "weight" | "eligible">) {
    this.#address = address;
    this.weight = weight;
    this.eligibleSince = eligible ? 0 : Infinity;
    this.stances.set(DEFAULT_ELECTION, {
      byWeight: true,
      rebalances: false,
      since: 0,
      isLastResort: false,
      stakes: NO_STAKES,
    });
  }

  /** Whether it may begin to lead any election. */
  get mayLead(): boolean {
    return this.eligibleSince < Infinity && this.delistedSince === Infinity;
  }

  /** Returns the time from which it wants to lead an election, or Infinity. */
  willingSince(election: ElectionName): number {
    return this.mayLead ? Math.max(this.eligibleSince, this.stances.get(election)?.since ?? Infinity) : Infinity;
  }

  /** Records that it does not stand in an election before `time`. */
  standAside(election: ElectionName, time: number): void {
    const stance = this.stances.get(election);
    if (stance !== undefined) stance.since = Math.max(stance.since, time);
  }

  /** Records that it stands aside from an election until `time` at most. */
  pardon(election: ElectionName, time: number): void {
    const stance = this.stances.get(election);
    if (stance !== undefined) stance.since = Math.min(stance.since, time);
  }

  /** Records an input at the time when the member processes it. */
  take(event: InputEvent, time: number): void {
    switch (event.kind) {
      case "enter": {
        const { election, byWeight, rebalances, isShard } = event;
        if (this.stances.has(election)) return;
        const stakes = isShard ? WORK_STAKES : NO_STAKES;
        return void this.stances.set(election, {
          byWeight,
          rebalances,
          isShard,
          since: time,
          isLastResort: false,
          stakes,
        });
      }
      case "stake": {
        const stance = this.stances.get(event.election ?? DEFAULT_ELECTION);
        if (stance !== undefined) stance.stakes = { own: event.own, shown: event.shown };
        return;
      }
      case "finished":
        this.finishing.delete(event.election ?? DEFAULT_ELECTION);
        return;
      case "stall":
        if (event.stalled) this.finishing.clear();
        return;
      case "withdraw":
        this.finishing.delete(event.election);
        return void this.stances.delete(event.election);
      case "last-resort": {
        const stance = this.stances.get(event.election ?? DEFAULT_ELECTION);
        if (stance !== undefined) stance.isLastResort = event.isLastResort;
        return this.standAside(event.election ?? DEFAULT_ELECTION, time);
      }
      case "update":
        this.weight = event.weight ?? this.weight;
        if (event.eligible !== undefined) this.eligibleSince = event.eligible ? time : Infinity;
        return;
      case "step-down":
        this.eligibleSince = Infinity;
        return;
      case "peers": {
        const isListed = event.addresses.includes(this.#address);
        this.#wasListed ||= isListed;
        this.delistedSince = this.#wasListed && !isListed ? Math.min(this.delistedSince, time) : Infinity;
      }
    }
  }
}
