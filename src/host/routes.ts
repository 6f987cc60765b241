/**
 * The part of an election's handle that deals with HTTP requests. Most elections have no routes, so the gate is created
 * only when a wrapper asks for it.
 *
 * @module
 */

import type { Log } from "../base/log/events.ts";
import type { LeaderInfo, ResignReason } from "../core/effect.ts";
import type { FenceHolder, Identity } from "./holder.ts";
import type { Roster } from "./roster.ts";
import type { LeaseChecks } from "./work/lead_tasks.ts";
import { RequestGate } from "./work/request_gate.ts";
import type { RunningWork } from "./work/running_work.ts";
import type { Work } from "./work/work.ts";

/** What the routes need of their election's handle. */
export interface RoutedHandle {
  readonly election: string | undefined;
  readonly patience: number;
  readonly settle: number;
  readonly token: number | null;
  readonly known: LeaderInfo | null;
  readonly isHandingOver: boolean;
  readonly hasWithdrawn: boolean;
  readonly view: { remaining(): number };
  readonly work: Work;
  readonly running: RunningWork;
  holder(token: number): FenceHolder;
}

/** What the routes need of their member. */
export interface RoutedMember extends LeaseChecks {
  readonly identity: Identity;
  readonly roster: Roster;
  readonly over: AbortSignal;
  readonly log: Log;
}

/** The HTTP requests of one election. */
export class Routes {
  readonly #handle: RoutedHandle;
  readonly #member: RoutedMember;
  #gate: RequestGate | undefined;

  constructor(handle: RoutedHandle, member: RoutedMember) {
    this.#handle = handle;
    this.#member = member;
  }

  /** Returns the gate, and creates it at the first call. */
  gate(): RequestGate {
    return this.#gate ??= this.#createGate();
  }

  #createGate(): RequestGate {
    const handle = this.#handle;
    const { identity, roster, over, log } = this.#member;
    return new RequestGate({
      name: handle.election,
      cluster: identity.cluster,
      log,
      warnOnce: (text) => identity.warnOnce(text),
      patience: handle.patience,
      settle: handle.settle,
      token: () => handle.token,
      remaining: () => handle.view.remaining(),
      holder: (token) => handle.holder(token),
      settledToken: () => handle.work.settledToken(),
      isHandingOver: () => handle.isHandingOver,
      isOver: () => over.aborted || handle.hasWithdrawn,
      leadingPeer: () => handle.known?.id === roster.self.id ? null : handle.known,
      isEligible: (id) => roster.isEligible(id),
    }, this.#member);
  }

  /** The gate, if this election has routes. */
  get usedGate(): RequestGate | undefined {
    return this.#gate;
  }

  /** Whether a hand-over would have to wait for a request. */
  get isRunning(): boolean {
    return this.#gate?.isRunning === true;
  }

  /** Whether requests have got a signal that has yet to abort. */
  get needsAbort(): boolean {
    return this.#gate?.needsAbort === true;
  }

  /** Makes a hand-over's wait for the running work cover the running requests too. */
  delayHandOver(): void {
    if (this.#gate?.isRunning) this.#handle.running.addRequests(this.#gate.finished(), () => this.#warnOfSlowRequest());
  }

  #warnOfSlowRequest(): void {
    this.#member.log(
      "warn",
      "work-stuck",
      `A request is still running ${this.#handle.patience} ms after the hand-over began, and may overlap with the ` +
        `next leader's. Keep "patience" above the slowest request, and await no hand-over inside a request`,
    );
  }

  /** Aborts the requests' signal, unless they run under the token `spared`. */
  end(reason: ResignReason, spared?: number): void {
    this.#gate?.end(reason, spared);
  }
}
