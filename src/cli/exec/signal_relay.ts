/**
 * Decides what a signal to `exec` means.
 *
 * @module
 */

import process from "node:process";
import { isatty } from "node:tty";
import { ENDING_SIGNALS, GUARDED_SIGNALS, isEnding } from "./signals.ts";

/** How long a shutdown after SIGTERM may take, in ms. systemd waits this long by default, Kubernetes and Docker less. */
const LONGEST_SHUTDOWN = 90_000;

/** The receiver of forwarded signals. */
export interface Recipient {
  /** `ends` says that the signal is a request to stop. */
  signal(name: NodeJS.Signals, options: { readonly ends: boolean }): void;
}

/** Forwards this process's signals to the command, and remembers the requests to stop. */
export class SignalRelay {
  /** The running command, if any. */
  recipient: Recipient | undefined;
  readonly #stop = new AbortController();
  readonly #handlers = new Map<NodeJS.Signals, () => void>();
  readonly #terminals: readonly number[] = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  readonly #timeout: number;
  readonly #now: () => number;
  /** The requests to stop, oldest first, with the time at which each counts as survived. */
  readonly #requests = new Map<NodeJS.Signals, number>();

  /** `timeout` is the member's, in ms. */
  constructor(timeout: number, now: () => number = () => performance.now()) {
    this.#timeout = timeout;
    this.#now = now;
  }

  /** Aborts when `exec` is asked to stop while no command runs. */
  get stopped(): AbortSignal {
    return this.#stop.signal;
  }

  /** The latest signal that asks `exec` to stop, unless the command has survived it. */
  get request(): NodeJS.Signals | undefined {
    const now = this.#now();
    return [...this.#requests].findLast(([, survivedAt]) => now < survivedAt)?.[0];
  }

  /** Whether a SIGTERM stands. It comes from a platform that starts a replacement. */
  get isReplaced(): boolean {
    return this.#now() < (this.#requests.get("SIGTERM") ?? -Infinity);
  }

  /** Takes over the process's signals. */
  listen(): void {
    for (const name of GUARDED_SIGNALS) this.#handlers.set(name, () => this.receive(name));
    for (const [name, handler] of this.#handlers) process.on(name, handler);
  }

  /** Lets the next request to stop end the process at once. Other signals stay harmless. */
  releaseEnding(): void {
    this.#release(ENDING_SIGNALS);
  }

  /** Gives all signals back. */
  release(): void {
    this.#release(GUARDED_SIGNALS);
  }

  /** Handles a signal to this process. */
  receive(name: NodeJS.Signals): void {
    // SIGHUP means "reload" unless the terminal is really gone.
    const ends = isEnding(name) || (name === "SIGHUP" && this.#terminals.some((descriptor) => !isatty(descriptor)));
    if (ends) {
      this.#requests.delete(name);
      this.#requests.set(name, this.#now() + this.#lifeOf(name));
    }
    if (this.recipient !== undefined) this.recipient.signal(name, { ends });
    else if (ends) this.#stop.abort();
  }

  /**
   * How long a request stands, in ms. Only time tells a command that has survived a signal from one that is still
   * shutting down. SIGINT and SIGQUIT often mean something else, such as a thread dump, so they stand just long enough
   * to cover the loss of the lead when they stop all members at once.
   */
  #lifeOf(name: NodeJS.Signals): number {
    if (this.recipient === undefined || name === "SIGHUP") return Infinity;
    return Math.max(2 * this.#timeout, name === "SIGTERM" ? LONGEST_SHUTDOWN : 0);
  }

  #release(names: readonly NodeJS.Signals[]): void {
    for (const name of names) {
      const handler = this.#handlers.get(name);
      if (handler !== undefined) process.off(name, handler);
      this.#handlers.delete(name);
    }
  }
}
