/**
 * Lets `@polis/democracy/http` run requests under the lead of one election.
 *
 * A request differs from the work of `lead` in three ways. A hand-over lets it finish before any signal aborts. The
 * server handles a request's errors. And routes give their member a lower stake than work does, because a member that
 * only forwards has them too.
 *
 * A shard's requests use what its `start` loads and its `stop` saves. So they begin only after `start` has returned,
 * and share its signal, whose abort calls `stop`.
 *
 * @module
 */

import { builtin } from "../../base/builtin.ts";
import type { HandOverTimes } from "../../base/hand_over_times.ts";
import { unlessAborted } from "../../base/waits.ts";
import type { Log } from "../../base/log/events.ts";
import type { LeaderInfo, ResignReason } from "../../core/effect.ts";
import { setHolder } from "../work/holder.ts";
import { type LeadContext, LeadTasks, type LeaseChecks } from "../work/lead_tasks.ts";
import type { Office } from "../work/work.ts";

/** An election or a spread, as the HTTP wrappers see it. Its requests share their limits and warnings. */
export interface RoutingScope {
  readonly isSpread?: true;
  readonly cluster: string;
  readonly log: Log;
  /** Logs a warning, unless the member has logged the same text. */
  warnOnce(text: string): void;
  readonly times: HandOverTimes;
  /** How long a new leader waits before it admits requests, in ms. */
  readonly settle: number;
  /** Whether the member has closed, failed or withdrawn. */
  isOver(): boolean;
  /** Whether the peer with this id is alive and willing to lead. False if its main thread has stalled. */
  isEligible(id: string): boolean;
}

/** The election as the HTTP wrappers see it. */
export interface GatedElection extends RoutingScope, Pick<Office, "token" | "remaining" | "holder"> {
  /** The name; undefined for the default election. */
  readonly name: string | undefined;
  /** Set if the election is a shard. */
  readonly shard?: GatedShard;
  /** Returns the token if a request may begin under it now, otherwise `null`. */
  settledToken(): number | null;
  /** Whether the leader has work, which may save what the requests change. */
  maySave(): boolean;
  isHandingOver(): boolean;
  /** Returns the known leader, unless that is this member. */
  leadingPeer(): LeaderInfo | null;
  /** Returns the token of the latest peer that has led without routes, unless it has shown some since. */
  routelessToken(): number | undefined;
  /** In a test's virtual time, no news arrives while a request waits in real time. This lets one `interval` pass. */
  letNewsArrive?(): Promise<void> | undefined;
}

/** A shard whose `start` has returned. */
export interface StartedShard extends LeadContext {
  /**
   * The object that `start` got. The application may change it, or use it as the key of a `WeakMap`. So the gate only
   * passes it on to the requests.
   */
  readonly given: LeadContext;
}

/** A shard's calls of `start`, as its gate sees them. */
export interface GatedShard {
  /** Set from the latest call's return until the abort of its signal. */
  readonly started: StartedShard | undefined;
  /** Whether the latest call is running, and its signal has not aborted. */
  readonly isStarting: boolean;
  /** Whether to warn of a slow request now. */
  mayWarn(): boolean;
}

/** The requests of one leadership. A request that outlasts its leadership is not counted in the next one. */
interface Tenure {
  readonly gate: RequestGate;
  /** Shared by the requests, so that the signal also aborts anything that a finished request has left running. */
  readonly lead: LeadContext;
  runningCount: number;
  /** Called when no request runs any more. */
  readonly waiting: (() => void)[];
}

/** A request that runs under the lead, or has run. */
export class AdmittedRequest {
  /** What `leadOf` returns. */
  readonly lead: LeadContext;
  readonly #tenure: Tenure;
  #isRunning = true;

  constructor(tenure: Tenure, lead: LeadContext) {
    this.lead = lead;
    this.#tenure = tenure;
    tenure.runningCount += 1;
  }

  /** Whether the lead has ended. The lease can expire before the signal aborts, as when the process was frozen. */
  get isLate(): boolean {
    const { lead, gate } = this.#tenure;
    return lead.signal.aborted || gate.election.token() !== lead.token;
  }

  /** The gate that has admitted the request, or undefined once the request has ended. */
  get runsBehind(): RequestGate | undefined {
    return this.#isRunning ? this.#tenure.gate : undefined;
  }

  /** Marks the request as finished, so that a hand-over no longer waits for it. Further calls do nothing. */
  end(): void {
    if (!this.#isRunning) return;
    const tenure = this.#tenure;
    this.#isRunning = false;
    tenure.runningCount -= 1;
    while (tenure.runningCount === 0 && tenure.waiting.length > 0) tenure.waiting.pop()!();
  }
}

/** Admits one election's requests while the member leads, and counts those that run. */
export class RequestGate {
  readonly election: GatedElection;
  readonly #tasks: LeadTasks;
  /** The latest leadership that has had a request. That leadership has ended unless `needsAbort` is true. */
  #tenure: Tenure | undefined;

  constructor(election: GatedElection, checks: LeaseChecks) {
    this.election = election;
    this.#tasks = new LeadTasks(election, checks);
  }

  /** Whether requests have got a signal that has yet to abort. */
  get needsAbort(): boolean {
    return this.#tenure?.lead.signal.aborted === false;
  }

  /** Whether a hand-over would have to wait. */
  get isRunning(): boolean {
    return this.needsAbort && this.#tenure!.runningCount > 0;
  }

  /** Admits a request if it may begin now. The caller must run it at once, and end it. */
  admit(): AdmittedRequest | undefined {
    const token = this.election.settledToken();
    if (token === null) return undefined;
    if (this.#tenure?.lead.token !== token || !this.needsAbort) this.#tenure = this.#begin(token);
    return new AdmittedRequest(this.#tenure, this.election.shard?.started?.given ?? this.#tenure.lead);
  }

  #begin(token: number): Tenure {
    const started = this.election.shard?.started;
    const lead = started === undefined ? this.#beginLead(token) : { token, signal: started.signal };
    // Each running request may have a listener, and Node would warn of a leak from the eleventh.
    builtin("node:events").setMaxListeners(Infinity, lead.signal);
    return { gate: this, lead, runningCount: 0, waiting: [] };
  }

  #beginLead(token: number): LeadContext {
    this.end("lease-expired");
    const lead = Object.freeze(this.#tasks.begin(token, undefined));
    setHolder(lead.signal, this.election.holder(token));
    return lead;
  }

  /** Resolves once no request of the latest leadership runs. */
  finished(): Promise<void> {
    if (!this.#tenure?.runningCount) return Promise.resolve();
    return new Promise((resolve) => this.#tenure!.waiting.push(resolve));
  }

  /** Like `finished`, but also resolves when the signal of the running requests aborts. */
  finishedOrAborted(): Promise<void> {
    return unlessAborted(this.finished(), this.#tenure?.lead.signal).catch(() => {});
  }

  /** Aborts the requests' signal, unless they run under the token `spared`. A shard's aborts with its work. */
  end(reason: ResignReason, spared?: number): void {
    this.#tasks.end(reason, spared);
  }
}
