/**
 * The part of an election's handle that deals with HTTP requests. Most elections have no routes, so the gate is created
 * only when a wrapper asks for it.
 *
 * @module
 */

import { type HandOverTimes, requestTimeOf } from "../../base/hand_over_times.ts";
import type { Log } from "../../base/log/events.ts";
import { sleep } from "../../base/waits.ts";
import type { LeaderInfo, ResignReason } from "../../core/effect.ts";
import type { FenceHolder, Identity } from "../work/holder.ts";
import type { LeaseChecks } from "../work/lead_tasks.ts";
import { type GatedShard, RequestGate } from "./request_gate.ts";
import { MAY_OVERLAP, type Unfinished } from "../work/running_work.ts";
import type { Work } from "../work/work.ts";

const OUTLASTS_STOP = 'outlasts the call of "stop". Unless its response has begun, it gets a 502';
const OUTLASTS_WORK = "outlasts the leader's work. Unless it is a GET or HEAD, it gets a 502";
const LEADER_REMEDY = 'Keep "patience" above the slowest request, and await no hand-over inside a request';
/** Handlers that call each other's shards wait until one of their moves gives up, however high `patience` is. */
const SHARD_REMEDY = "Keep a shard's requests short. In them, await no hand-over, and no request to another shard, " +
  "which may be moving too";

/** What the routes need of their election's handle. */
export interface RoutedHandle {
  readonly election: string | undefined;
  readonly times: HandOverTimes;
  readonly settle: number;
  readonly token: number | null;
  readonly isHandingOver: boolean;
  readonly hasWithdrawn: boolean;
  readonly view: { remaining(): number };
  readonly work: Work;
  holder(token: number): FenceHolder;
  reviewStakes(): void;
}

/** What the routes need of their member. */
export interface RoutedMember extends LeaseChecks {
  readonly identity: Identity;
  readonly roster: {
    leadingPeer(election: string | undefined): LeaderInfo | null;
    isEligible(id: string): boolean;
  };
  readonly over: AbortSignal;
  /** Only in tests: lets virtual time pass until the promise has settled. */
  readonly watch?: (wait: Promise<void>) => Promise<void>;
  readonly log: Log;
}

/** The HTTP requests of one election. */
export class Routes {
  readonly #hasService: boolean;
  readonly #shard: GatedShard | undefined;
  readonly #handle: RoutedHandle;
  readonly #member: RoutedMember;
  #gate: RequestGate | undefined;
  #routeless: number | undefined;

  constructor(handle: RoutedHandle, member: RoutedMember, hasService: boolean, shard: GatedShard | undefined) {
    this.#shard = shard;
    this.#hasService = hasService;
    this.#handle = handle;
    this.#member = member;
  }

  /** Returns the gate, and creates it at the first call. */
  gate(): RequestGate {
    if (this.#gate !== undefined) return this.#gate;
    this.#gate = this.#createGate();
    this.#handle.reviewStakes();
    return this.#gate;
  }

  #createGate(): RequestGate {
    const handle = this.#handle;
    const shard = this.#shard;
    const { identity, roster, over, log, watch, clock, period } = this.#member;
    return new RequestGate({
      name: handle.election,
      shard,
      cluster: identity.cluster,
      log,
      warnOnce: (text) => identity.warnOnce(text),
      times: handle.times,
      settle: handle.settle,
      token: () => handle.token,
      remaining: () => handle.view.remaining(),
      holder: (token) => handle.holder(token),
      settledToken(): number | null {
        const token = handle.work.settledToken();
        return shard === undefined || shard.started?.token === token ? token : null;
      },
      maySave: () => handle.work.maySave,
      isHandingOver: () => handle.isHandingOver,
      isOver: () => over.aborted || handle.hasWithdrawn,
      leadingPeer: () => handle.hasWithdrawn ? null : roster.leadingPeer(handle.election),
      routelessToken: () => this.#routeless,
      letNewsArrive: () => watch?.(sleep(period, over, clock)),
      isEligible: (id) => roster.isEligible(id),
    }, this.#member);
  }

  /** Takes the loop's report of a leader without routes. See `src/core/election/routeless.ts`. */
  noteRouteless(token: number | undefined): void {
    this.#routeless = token;
  }

  /** The gate, if this election has routes. */
  get usedGate(): RequestGate | undefined {
    return this.#gate;
  }

  /** Whether requests go to the leader of this election. */
  get exist(): boolean {
    return this.#gate !== undefined || this.#hasService;
  }

  /** Whether a hand-over would have to wait for a request. */
  get isRunning(): boolean {
    return this.#gate?.isRunning === true;
  }

  /** Whether requests have got a signal that has yet to abort. */
  get needsAbort(): boolean {
    return this.#gate?.needsAbort === true;
  }

  /** Whether a hand-over would wait twice: for the requests, and then for the work. */
  get comeBeforeWork(): boolean {
    return this.isRunning && this.#handle.work.maySave;
  }

  /** Returns the running requests, which a hand-over lets finish, or undefined if there are none. */
  unfinished(): Unfinished | undefined {
    if (!this.isRunning) return undefined;
    const ms = requestTimeOf(this.#handle.times, this.#handle.work.maySave);
    return { ms, requests: this.#gate!.finishedOrAborted(), onExpiry: () => this.#warnOfSlowRequest(ms) };
  }

  #warnOfSlowRequest(ms: number): void {
    const shard = this.#shard;
    if (ms === 0 || shard?.mayWarn() === false) return;
    const consequence = shard !== undefined ? OUTLASTS_STOP : this.#handle.work.maySave ? OUTLASTS_WORK : MAY_OVERLAP;
    const text = `A request is still running ${ms} ms after the hand-over began, and ${consequence}`;
    const remedy = shard === undefined ? LEADER_REMEDY : SHARD_REMEDY;
    this.#member.log("warn", "work-stuck", `${text}. ${remedy}`);
  }

  /** Aborts the requests' signal, unless they run under the token `spared`. */
  end(reason: ResignReason, spared?: number): void {
    this.#gate?.end(reason, spared);
  }
}
