/**
 * The named elections of one member, on the application's thread.
 *
 * @module
 */

import { endsWithin } from "./base/within.ts";
import type { LeaderInfo, MemberInfo } from "./core/effect.ts";
import { ClosedError, describe } from "./errors.ts";
import { LeaseClock } from "./leadership/lease_clock.ts";
import { NamedView } from "./leadership/named_view.ts";
import { refreshed } from "./leadership/roster.ts";
import { Seat, type SeatOwner } from "./leadership/seat.ts";
import { LIMITS } from "./limits.ts";
import type { ElectionTerms } from "./options/election_options.ts";
import type { Host } from "./worker/host.ts";

/** Work that has to stop before its lead goes to another member. */
export interface ShardWork {
  /** Stops the work, and then hands the lead to the member with that id, or to the next in rank. */
  move(to?: string): Promise<void>;
  /** Stops the work for good. Resolves when the lead may be handed over. */
  stop(reason: "closed"): Promise<void>;
}

/** A seat in a named election. */
export interface NamedSeat {
  readonly seat: Seat;
  /** Undefined if the loop may move the lead without asking. */
  readonly shard: ShardWork | undefined;
  /** Hands over and leaves the election. Further calls return the same promise. */
  withdraw(): Promise<void>;
}

/** The seats of one member, and the leaders of all named elections that it knows. */
export class NamedSeats {
  readonly #seats = new Map<string, NamedSeat>();
  readonly #leaders = new Map<string, LeaderInfo>();
  readonly #host: Host;
  readonly #owner: SeatOwner;
  readonly #warn: (text: string) => void;
  #advice: string | undefined;
  #hasAdvised = false;

  constructor(host: Host, owner: SeatOwner, warn: (text: string) => void) {
    this.#warn = warn;
    this.#host = host;
    this.#owner = owner;
  }

  /** Logs the advice once, as soon as the member stands in a named election. */
  advise(advice: string | undefined): void {
    this.#advice = advice;
    if (advice === undefined || this.#hasAdvised || this.#seats.size === 0) return;
    this.#hasAdvised = true;
    this.#warn(advice);
  }

  /** The seat in that election, if the member stands there. */
  get(election: string): NamedSeat | undefined {
    return this.#seats.get(election);
  }

  all(): NamedSeat[] {
    return [...this.#seats.values()];
  }

  /** Throws unless all these names are free, and there is room for all of them. */
  checkFree(elections: readonly string[]): void {
    const taken = elections.find((election) => this.#seats.has(election));
    if (taken !== undefined) {
      throw new TypeError(
        `This member is already a candidate in the election ${
          describe(taken)
        }: shards and elections need distinct names`,
      );
    }
    const count = this.#seats.size + elections.length;
    if (count <= LIMITS.elections) return;
    throw new RangeError(`A member can be a candidate in at most ${LIMITS.elections} named elections, got ${count}`);
  }

  /** Stands in an election whose name is free. `target` receives its events. */
  enter(
    election: string,
    { settle, patience: _, ...terms }: ElectionTerms,
    target: EventTarget,
    shard?: ShardWork,
  ): NamedSeat {
    const owner = this.#owner;
    let isWithdrawn = false;
    const view = new NamedView(this.#host.leases, undefined, new LeaseClock(owner.clock));
    const seat = new Seat({ election, settle }, view, target, {
      ...owner,
      isLeaving: () => isWithdrawn || owner.isLeaving(),
      warn: (message, error) => owner.warn(`${election}: ${message}`, error),
    });
    seat.known = this.#leaders.get(election) ?? null;
    let withdrawal = Promise.resolve();
    const withdraw = (): Promise<void> => {
      if (isWithdrawn || owner.over.aborted) return withdrawal;
      isWithdrawn = true;
      return withdrawal = this.#withdraw(election, seat);
    };
    const named = { seat, shard, withdraw };
    this.#seats.set(election, named);
    this.#host.post({ type: "enter", election, view: view.buffer, ...terms });
    this.advise(this.#advice);
    return named;
  }

  async #withdraw(election: string, seat: Seat): Promise<void> {
    const { self, requests } = this.#owner;
    seat.work.withdraw(new ClosedError(`Cannot lead: ${self.id} has withdrawn from ${describe(election)}`));
    seat.quit("requested");
    // Abort listeners have run by now. If one had entered this election again, the withdrawal would end the new seat.
    this.#seats.delete(election);
    await requests.open((request) => this.#host.post({ type: "withdraw", election, request }));
    seat.lose("requested");
    seat.known = null;
  }

  /** Stops all shards, because the member closes. */
  async stopShards(): Promise<void> {
    const stops = this.all().flatMap(({ shard, withdraw }) =>
      shard ? [{ stopped: shard.stop("closed"), withdraw }] : []
    );
    // One combined hand-over is cheapest, but a slow shard must not delay the others.
    if (await endsWithin(Promise.all(stops.map(({ stopped }) => stopped)), this.#owner.period, this.#owner.clock)) {
      return;
    }
    await Promise.all(stops.map(({ stopped, withdraw }) => stopped.then(() => void withdraw())));
  }

  /** Records an election's leader. */
  noteLeader(election: string, leader: LeaderInfo | null): void {
    if (leader === null) this.#leaders.delete(election);
    else this.#leaders.set(election, leader);
  }

  /** Updates a member's metadata in every election that it leads. */
  refreshLeaders(member: MemberInfo): void {
    for (const [election, leader] of this.#leaders) this.#leaders.set(election, refreshed(leader, member));
  }

  /** Forgets all leaders once no more reports can arrive. */
  forgetLeaders(): void {
    this.#leaders.clear();
  }

  /** Returns an election's leader as seen by this member. */
  leaderOf(election: string): LeaderInfo | null {
    const named = this.#seats.get(election);
    if (named !== undefined) return named.seat.leader();
    const leader = this.#leaders.get(election) ?? null;
    return leader?.id === this.#owner.self.id ? null : leader;
  }

  /** Returns the leader of each known election, by name. The record has no prototype. */
  leaders(): Record<string, LeaderInfo | null> {
    const leaders: Record<string, LeaderInfo | null> = Object.create(null);
    for (const name of [...this.#leaders.keys(), ...this.#seats.keys()]) leaders[name] ??= this.leaderOf(name);
    return leaders;
  }
}
