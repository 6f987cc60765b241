/**
 * One member's use of its witness's thread, from the first need to a long calm.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";
import type { Log } from "../../base/log/events.ts";
import type { LastWrite } from "../../ipc/exit.ts";
import { localPorts, type Port, portOf } from "../../ipc/port.ts";
import type { StoreWarning } from "../../ipc/protocol.ts";
import type { ThreadAnswer, ThreadCall, ThreadReply, ThreadRequest } from "../../ipc/witness_thread.ts";
import type { ThreadWiring } from "../../ipc/thread_wiring.ts";
import { ThreadKeeper } from "./keeper.ts";

/** In ms: the time without a need after which the member leaves the thread, and the pause after a failure. */
const LONG_CALM = 600_000;
const RETRY_PAUSE = 60_000;
/** The ms in which a thread should start even if CPU is short, and again those in which it should log in and answer. */
const STARTING_TIME = 10_000;
/** The keeper's own number among its guests. */
const SELF = 0;

/** The member that uses the thread. */
export interface AccessOwner {
  readonly cluster: string;
  readonly timeout: number;
  /** Whether it needs the thread all the time. */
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
  /** Where the latest connection of the application's thread has gone, if its driver shows that. */
  destination: string | undefined;
  readonly #owner: AccessOwner;
  readonly #onAnswer: (answer: ThreadAnswer) => void;
  #state: "resting" | "joining" | "joined" | "answering" | "failed" | "closed" = "resting";
  #port: Port<ThreadRequest, ThreadReply> | undefined;
  #keeper: ThreadKeeper | undefined;
  #cancelRest: (() => void) | undefined;
  /** When it began to join, or has joined. */
  #since = -Infinity;
  #lastFailure: string | undefined;
  #onExit: ((record?: string) => void) | undefined;

  constructor(owner: AccessOwner, onAnswer: (answer: ThreadAnswer) => void) {
    this.#owner = owner;
    this.#onAnswer = onAnswer;
  }

  /** Whether calls can be sent. They wait until the thread runs. */
  get takesCalls(): boolean {
    return this.#state === "joining" || this.#state === "joined" || this.#state === "answering";
  }

  /** A thread is `"coming"` if it is too new to have an answer, or can be expected to start once it is needed. */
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

  /** Joins if that is possible, or stays for longer. */
  need(): void {
    if (this.#port === undefined) return;
    if (this.#state === "resting") this.#join();
    if (this.takesCalls && !this.#owner.isLasting) this.#restAfter(LONG_CALM);
  }

  /** The call gets no answer if the thread dies or changes its keeper. */
  send(call: ThreadCall): void {
    this.#port!.post(call);
  }

  /** Joins and sends the last writes. `answer` gets the record after them, or nothing on a failure. */
  exit(writes: readonly LastWrite[], answer: (record?: string) => void): void {
    this.need();
    if (!this.takesCalls) return answer();
    this.#onExit = answer;
    this.#port!.post({ type: "exit", writes });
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
      // That a former keeper's thread has started or failed no longer matters.
      else if (port !== this.#port) return;
      else if (reply.type === "failed") this.#fail(reply.reason);
      else [this.#state, this.#since] = ["joined", this.#owner.clock.now()];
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
