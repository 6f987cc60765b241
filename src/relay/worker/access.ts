/**
 * One member's use of the witness's thread, as a guest of its keeper. See `../relay.ts`.
 *
 * The member is in one of these states:
 * - "resting": It does not use the thread. It joins when the need arises.
 * - "joining": It has asked the keeper for the thread, which may still be starting.
 * - "joined": The thread runs, but has not answered a call yet.
 * - "answering": The thread has answered a call.
 * - "failed": The thread could not run. The member rests again after `RETRY_PAUSE`.
 * - "closed": The member has ended.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";
import type { Log } from "../../base/log/events.ts";
import type { LastWrite } from "../../ipc/exit.ts";
import { localPorts, type Port, portOf } from "../../ipc/port.ts";
import type { StoreWarning } from "../../ipc/protocol.ts";
import type { LeaseRenewal } from "../../ipc/run_hold.ts";
import type { ThreadAnswer, ThreadCall, ThreadReply, ThreadRequest } from "../messages.ts";
import type { ThreadWiring } from "../../contracts/thread_wiring.ts";
import { ThreadKeeper } from "./keeper.ts";

/** The member leaves the thread after it has not needed it for this many ms. */
const LONG_CALM = 600_000;
/** After the thread has failed, the member does not try it again for this many ms. */
const RETRY_PAUSE = 60_000;
/** The thread gets this many ms to start, even if CPU is short, and as long again to log in to the store and answer. */
const STARTING_TIME = 10_000;
/** The guest number of the member whose worker is the keeper. */
const SELF = 0;

/** The member that uses the thread. */
export interface AccessOwner {
  readonly cluster: string;
  readonly timeout: number;
  /** Whether the member uses the thread all the time, and not only while the application's thread lags. */
  readonly isLasting: boolean;
  readonly clock: Clock;
  readonly log: Log;
  /** Sends to the application's thread. */
  post(report: StoreWarning): void;
}

/** Joins and leaves the thread. */
export class ThreadAccess {
  /** Whether the thread is sure to reach the store that the application's thread reaches. */
  isSameStore = false;
  /** The server that the application's thread has last connected to, if the store's driver reveals it. */
  destination: string | undefined;
  readonly #owner: AccessOwner;
  readonly #onAnswer: (answer: ThreadAnswer) => void;
  #state: "resting" | "joining" | "joined" | "answering" | "failed" | "closed" = "resting";
  #port: Port<ThreadRequest, ThreadReply> | undefined;
  #keeper: ThreadKeeper | undefined;
  #cancelRest: (() => void) | undefined;
  /** When the state last became "joining" or "joined", in monotonic ms. */
  #since = -Infinity;
  #lastFailure: string | undefined;
  #onExit: ((record?: string) => void) | undefined;

  constructor(owner: AccessOwner, onAnswer: (answer: ThreadAnswer) => void) {
    this.#owner = owner;
    this.#onAnswer = onAnswer;
  }

  /** Whether calls can be sent. While the thread is starting, they are queued. */
  get takesCalls(): boolean {
    return this.#state === "joining" || this.#state === "joined" || this.#state === "answering";
  }

  /**
   * Whether the member can count on the thread. It is `"coming"` if it is too new to have answered, or can be expected
   * to start once it is needed.
   */
  get presence(): "absent" | "coming" | "working" {
    const age = this.#owner.clock.now() - this.#since;
    if (this.#state === "answering") return "working";
    if (this.#state === "joined") return age < STARTING_TIME ? "coming" : "working";
    if (this.#state === "joining") return age < STARTING_TIME ? "coming" : "absent";
    return this.#state === "resting" && this.#port !== undefined ? "coming" : "absent";
  }

  wire(wiring: ThreadWiring): void {
    if (wiring.type === "thread-destination") this.destination = wiring.destination;
    else if (wiring.type === "thread-visit") this.#use(portOf(wiring.port), wiring.isSameStore);
    else if (wiring.type === "thread-keep") {
      const [near, far] = localPorts<ThreadRequest, ThreadReply>();
      this.#keeper = new ThreadKeeper(wiring.recipe);
      this.#keeper.serve(SELF, far);
      this.#use(near, wiring.isSameStore);
    } else if (wiring.port === undefined) this.#keeper!.dismiss(wiring.guest);
    else this.#keeper!.serve(wiring.guest, portOf(wiring.port));
  }

  /**
   * Notes that the member needs the thread now. Joins the thread if possible, and restarts the wait for `LONG_CALM`.
   */
  need(): void {
    if (this.#port === undefined) return;
    if (this.#state === "resting") this.#join();
    if (this.takesCalls && !this.#owner.isLasting) this.#restAfter(LONG_CALM);
  }

  /**
   * Sends a call to the thread. The call gets no answer if the thread dies, or if another worker becomes the keeper.
   */
  send(call: ThreadCall): void {
    this.#port!.post(call);
  }

  /**
   * Joins the thread and gives it the last writes of an exiting process. `answer` gets the text of the witness's record
   * after those writes, or undefined on a failure.
   */
  exit(writes: readonly LastWrite[], answer: (record?: string) => void): void {
    this.need();
    if (!this.takesCalls) return answer();
    this.#onExit = answer;
    this.#port!.post({ type: "exit", writes });
  }

  /** Joins the thread and gives it the renewal of a blocked run, which gets no answer. */
  renew(renewal: LeaseRenewal): void {
    this.need();
    if (this.takesCalls) this.#port!.post({ type: "renew", renewal });
  }

  close(): void {
    this.#leave("closed");
  }

  #use(port: Port<ThreadRequest, ThreadReply>, isSameStore: boolean): void {
    this.#port = port;
    this.isSameStore = isSameStore;
    port.receive((reply) => {
      if (!this.takesCalls) return;
      if (reply.type === "answer" && this.#state === "joined") this.#state = "answering";
      if (reply.type === "answer") this.#onAnswer(reply);
      else if (reply.type === "exit") this.#onExit!(reply.record);
      else if (reply.type === "store-warning") this.#owner.post(reply);
      // The remaining replies say that the thread has started or failed. Ignore them if they come from a former keeper.
      else if (port !== this.#port) return;
      else if (reply.type === "failed") this.#fail(reply.reason);
      else {
        this.#state = "joined";
        this.#since = this.#owner.clock.now();
      }
    });
    if (this.takesCalls) this.#join();
    else if (this.#owner.isLasting) this.need();
  }

  #join(): void {
    const { cluster, timeout, isLasting } = this.#owner;
    this.#state = "joining";
    this.#since = this.#owner.clock.now();
    this.#port!.post({ type: "join", cluster, timeout, need: isLasting ? "lasting" : "passing" });
  }

  #leave(state: "resting" | "closed"): void {
    if (this.takesCalls) this.#port!.post({ type: "leave" });
    this.#cancelRest?.();
    this.#state = state;
  }

  #restAfter(ms: number): void {
    this.#cancelRest?.();
    this.#cancelRest = this.#owner.clock.after(ms, () => this.#leave("resting"));
  }

  #fail(reason: string): void {
    this.#state = "failed";
    this.#restAfter(RETRY_PAUSE);
    this.#onExit?.();
    if (reason === this.#lastFailure) return;
    this.#lastFailure = reason;
    const text =
      "Blocks of the main thread can cost this member its leads, because the thread that calls its witness " +
      `meanwhile cannot run: ${reason}`;
    this.#owner.log("warn", "configuration", text, { reason });
  }
}
