/**
 * Decides what a signal to `exec` means.
 *
 * SIGINT, SIGTERM and SIGQUIT are _requests to stop_, and so is SIGHUP when the terminal is gone. While a request is in
 * force, `exec` exits when its command has been stopped, instead of waiting to lead again. A request to a running
 * command expires after a while, because the command may handle the signal and go on.
 *
 * @module
 */

import process from "node:process";
import { isatty } from "node:tty";
import { ENDING_SIGNALS, GUARDED_SIGNALS, isEnding } from "../shared/signals.ts";

/**
 * How long a shutdown after SIGTERM may take, in ms. systemd waits this long by default, Kubernetes and Docker less.
 */
const MAX_SHUTDOWN = 90_000;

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
  /** The requests to stop, oldest first, each with the time at which it expires, on the clock `#now`. */
  readonly #requests = new Map<NodeJS.Signals, number>();

  /** `timeout` is the member's option of that name, in ms. */
  constructor(timeout: number, now: () => number = () => performance.now()) {
    this.#timeout = timeout;
    this.#now = now;
  }

  /** Aborts when `exec` is asked to stop while no command runs. */
  get stopped(): AbortSignal {
    return this.#stop.signal;
  }

  /** The latest request to stop that has not expired. */
  get request(): NodeJS.Signals | undefined {
    const now = this.#now();
    return [...this.#requests].findLast(([, survivedAt]) => now < survivedAt)?.[0];
  }

  /**
   * Whether a SIGTERM is in force. That signal usually comes from a platform such as Kubernetes, which starts a
   * replacement for this process.
   */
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

  /** Removes all handlers, so that signals have their default effect again. */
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
   * How long a request to stop stays in force, in ms. A command that has survived a signal can be told from one that is
   * still shutting down only by waiting. SIGINT and SIGQUIT often mean something else, such as a thread dump, so they
   * last only two timeouts. That covers the loss of the lead that follows if the signal has stopped all members at
   * once.
   */
  #lifeOf(name: NodeJS.Signals): number {
    if (this.recipient === undefined || name === "SIGHUP") return Infinity;
    return Math.max(2 * this.#timeout, name === "SIGTERM" ? MAX_SHUTDOWN : 0);
  }

  #release(names: readonly NodeJS.Signals[]): void {
    for (const name of names) {
      const handler = this.#handlers.get(name);
      if (handler !== undefined) process.off(name, handler);
      this.#handlers.delete(name);
    }
  }
}
