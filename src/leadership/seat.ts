/**
 * The application thread's side of one election: its leadership state, dependent work and events.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import type { LeaderInfo, ResignReason } from "../core/effect.ts";
import type { Resignation } from "../core/input.ts";
import { describe, HandOverError } from "../errors.ts";
import { emit, type LifecycleEvents } from "./events.ts";
import type { Fencing } from "./fencing.ts";
import { Minting } from "./minting.ts";
import type { Requests } from "./requests.ts";
import type { Self } from "./roster.ts";
import type { ViewHandle } from "./view_handle.ts";
import { Work } from "./work.ts";

/** Reports whether the member leads. */
export interface LeadView {
  isLeader(): boolean;
  /** Returns the token while the member leads. */
  term(): number | undefined;
  /** Returns the remaining lease time in ms. */
  remaining(): number;
  share(): ViewHandle;
  /** While silenced, the view reports no leadership. */
  silence(silenced: boolean): void;
}

/** The events of an election. */
export type ElectionEvents = Pick<LifecycleEvents, "leader" | "elected" | "resigned">;

/** A command from a seat to the loop. */
export type SeatCommand =
  | ({ readonly type: "resign"; readonly request: number } & Resignation)
  | { readonly type: "minted"; readonly term: number; readonly token: number; readonly election?: string };

/** The member that has the seat. */
export interface SeatOwner {
  readonly self: Self;
  /** Aborts with a reason when the member closes or fails. */
  readonly over: AbortSignal;
  readonly requests: Requests<string | undefined>;
  readonly fencing: Fencing | undefined;
  readonly clock: Clock;
  /** Time between lease checks, in ms. */
  readonly period: number;
  /** Whether the member is closing, closed or failed. */
  isLeaving(): boolean;
  post(command: SeatCommand): void;
  warn(message: string, error: unknown): void;
  info(message: string, detail: unknown): void;
}

/** Options for a {@linkcode Seat}. */
export interface SeatOptions {
  /** The name; undefined for the default election. */
  readonly election: string | undefined;
  /** Delay between winning an election and starting work, in ms. */
  readonly settle: number;
}

/** A member's seat in one election. */
export class Seat {
  readonly view: LeadView;
  readonly work: Work;
  /** The last reported leader. */
  known: LeaderInfo | null = null;
  readonly #owner: SeatOwner;
  readonly #target: EventTarget;
  readonly #election: string | undefined;
  readonly #minting: Minting | undefined;
  /** The leadership for which `elected` has been emitted but `resigned` has not. */
  #office: LifecycleEvents["elected"] | undefined;
  /** Number of pending resignations. */
  #resigning = 0;

  /** Events are dispatched on `target`. */
  constructor({ election, settle }: SeatOptions, view: LeadView, target: EventTarget, owner: SeatOwner) {
    this.view = view;
    this.#owner = owner;
    this.#target = target;
    this.#election = election;
    const { fencing, self, over, clock, period } = owner;
    this.#minting = fencing && new Minting(fencing, { id: self.id, election }, {
      onToken: (term, token) => owner.post({ type: "minted", term, token, ...this.#scope }),
      onFailure: (term, error) => {
        owner.warn(`No token could be minted for term ${term}; another member may lead`, error);
        void this.giveAway({});
      },
    });
    this.work = new Work({
      token: () => this.token,
      giveAway: (reason, aside) => this.giveAway({ reason, aside }),
    }, { over, clock, period, settle, warn: (message, error) => owner.warn(message, error) });
  }

  get #scope(): { readonly election?: string } {
    return this.#election === undefined ? {} : { election: this.#election };
  }

  /** The fencing token while the member leads, else `null`. */
  get token(): number | null {
    return this.view.term() ?? null;
  }

  /** Returns the leader as seen by the member, or `null`. */
  leader(): LeaderInfo | null {
    const { token, known } = this;
    const { id, source, metadata } = this.#owner.self;
    if (token !== null) return { id, source, token, ...(metadata && { metadata }) };
    return known?.id === id ? null : known;
  }

  /** A status message while the member is elected but waiting for its token, otherwise undefined. */
  get minting(): string | undefined {
    const term = this.#minting?.term;
    return term === undefined ? undefined : `This member was elected and is waiting for the token for term ${term}`;
  }

  /** Resigns at the application's request. */
  resign(options: { readonly to?: unknown } | null | undefined): Promise<void> {
    const to = options?.to;
    if (to === undefined || typeof to === "string") return this.giveAway({ to });
    return Promise.reject(new TypeError(`Cannot resign: "to" must be the id of a member, got ${describe(to)}`));
  }

  /** Resigns if the member leads. */
  async giveAway(resignation: Resignation): Promise<void> {
    if (this.#owner.isLeaving()) return;
    const { reason = "requested", to } = resignation;
    // With a named successor, change nothing until the loop confirms that it can lead.
    if (to === undefined) {
      this.view.silence(true);
      this.work.end(reason);
    }
    this.#resigning++;
    const obstacle = await this.#owner.requests.open((request) =>
      this.#owner.post({ type: "resign", request, ...resignation, ...this.#scope })
    );
    this.#resigning--;
    if (this.#resigning === 0 && !this.#owner.isLeaving()) this.view.silence(false);
    if (obstacle === undefined) return;
    throw new HandOverError(`Cannot hand the lead to ${describe(to)}: ${obstacle}`);
  }

  /** Stops leading for good, before the loop confirms it. */
  quit(reason: ResignReason): void {
    this.view.silence(true);
    this.work.end(reason);
    this.mint(null);
  }

  /** Handles this member's election. */
  take(office: LifecycleEvents["elected"]): void {
    this.#office = office;
    this.#tell("elected", office);
    this.work.begin(office.token);
  }

  /** Records a change of leader. */
  follow(leader: LeaderInfo | null): void {
    this.known = leader;
    this.#tell("leader", leader);
    // With quorum "none" a leader that meets another continues under a higher token, without a new `elected`.
    if (leader !== null && leader.id === this.#office?.id && leader.token !== this.#office.token) {
      this.work.begin(leader.token);
    }
  }

  /** Handles the end of this member's leadership. */
  lose(reason: ResignReason): void {
    const office = this.#office;
    if (office === undefined) return;
    this.#office = undefined;
    // Reports lag behind the shared view: work may already run under the next leadership.
    this.work.end(reason, this.view.term());
    this.#tell("resigned", { ...office, reason });
  }

  /** Requests a token for the term. `null` cancels the request. */
  mint(term: number | null): void {
    void this.#minting?.request(this.#owner.isLeaving() ? null : term);
  }

  #tell<Name extends keyof ElectionEvents>(name: Name, detail: LifecycleEvents[Name]): void {
    this.#owner.info(this.#election === undefined ? name : `${this.#election}: ${name}`, detail);
    emit(this.#target, name, detail);
  }
}
