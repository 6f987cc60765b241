/**
 * The named elections of one member, on the application's thread.
 *
 * @module
 */

import type { LeaderInfo, MemberInfo } from "./core/effect.ts";
import { ClosedError, describe } from "./errors.ts";
import { LeaseClock } from "./leadership/lease_clock.ts";
import { NamedView } from "./leadership/named_view.ts";
import { refreshed } from "./leadership/roster.ts";
import { awaitable, Seat, type SeatOwner } from "./leadership/seat.ts";
import { LIMITS } from "./limits.ts";
import type { ElectionTerms } from "./options/election_options.ts";
import type { Host } from "./worker/host.ts";
import type { LoopCommand } from "./worker/protocol.ts";

/** A seat in a named election. */
export interface NamedSeat {
  readonly seat: Seat;
  /** Hands over and leaves the election. Further calls return the same promise. */
  withdraw(): Promise<void>;
}

/** The seats of one member, and the leaders of all named elections that it knows. */
export class NamedSeats {
  readonly #seats = new Map<string, NamedSeat>();
  /**
   * Seats that have withdrawn and keep their lease while their work ends. The name is free at once, so the commands of a
   * later seat wait here.
   */
  readonly #leaving = new Map<string, { readonly seat: Seat; readonly held: LoopCommand[] }>();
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

  /** The seat that the loop's reports on that election are about. */
  get(election: string): Seat | undefined {
    return (this.#leaving.get(election) ?? this.#seats.get(election))?.seat;
  }

  /** All seats that may hold a lease. */
  all(): Seat[] {
    return [...this.#leaving.values(), ...this.#seats.values()].map(({ seat }) => seat);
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
  enter(election: string, terms: ElectionTerms & { readonly isShard?: boolean }, target: EventTarget): NamedSeat {
    const owner = this.#owner;
    const { byWeight, rebalances } = terms;
    const post = (command: LoopCommand): void => {
      const leaving = this.#leaving.get(election);
      if (leaving === undefined || leaving.seat === seat) this.#host.post(command);
      else leaving.held.push(command);
    };
    const view = new NamedView(this.#host.leases, undefined, new LeaseClock(owner.clock));
    const seat = new Seat({ ...terms, election }, view, target, {
      ...owner,
      post,
      warn: (message, error) => owner.warn(`${election}: ${message}`, error),
    });
    seat.known = this.#leaders.get(election) ?? null;
    let withdrawal: Promise<void> | undefined;
    const withdraw = (): Promise<void> => {
      if (withdrawal === undefined) {
        // An abort listener may call this again.
        withdrawal = Promise.resolve();
        if (!owner.over.aborted) withdrawal = this.#withdraw(election, seat, post);
      }
      return awaitable([seat], owner, withdrawal);
    };
    const named = { seat, withdraw };
    this.#seats.set(election, named);
    post({ type: "enter", election, view: view.buffer, byWeight, rebalances });
    this.advise(this.#advice);
    return named;
  }

  async #withdraw(election: string, seat: Seat, post: (command: LoopCommand) => void): Promise<void> {
    const { self, requests, over } = this.#owner;
    seat.work.withdraw(new ClosedError(`Cannot lead: ${self.id} has withdrawn from ${describe(election)}`));
    const ended = seat.quit("requested");
    // Abort listeners have run by now. If one had entered this election again, the withdrawal would end the new seat.
    this.#seats.delete(election);
    const held: LoopCommand[] = [];
    if (ended !== undefined) {
      this.#leaving.set(election, { seat, held });
      await ended;
      this.#leaving.delete(election);
      if (seat.hasSuccessor) seat.release("requested");
    }
    const done = over.aborted || requests.open((request) => post({ type: "withdraw", election, request }));
    for (const command of held) this.#host.post(command);
    await done;
    seat.lose("requested");
    seat.known = null;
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
