/**
 * Passes a request to stop on to the command, unless its sender has signalled the command too. Many programs take a
 * second signal as the order to skip their clean-up.
 *
 * A sender such as systemd signals every process of a service, which is called a _sweep_. Each signal is held back
 * until a sweep would have reached all processes. Then the guard (guard.ts), the command's parent process, is asked
 * whether it has seen a sweep. If it has not, the signal is forwarded.
 *
 * @module
 */

import { clearTimeout, setTimeout } from "node:timers";

/**
 * How long the guard has to answer, in ms. After that the signal is forwarded, because a second signal does less harm
 * than none.
 */
const ANSWER_TIME = 2000;

/** The functions that send a question to the guard, and a signal to the command. */
export interface StopRoutes {
  /** Asks the guard whether a sweep has brought this signal. {@linkcode StopRequests.answer} takes the reply. */
  inquire(name: NodeJS.Signals): void;
  forward(name: NodeJS.Signals): void;
}

/** The requests to stop that are on their way to one command. */
export class StopRequests {
  readonly #sweepTime: number;
  readonly #routes: StopRoutes;
  /** Each held signal, with the timer of its next step. */
  readonly #held = new Map<NodeJS.Signals, ReturnType<typeof setTimeout>>();

  /** `sweepTime` is the time that a sweep has to reach all processes, in ms. */
  constructor(sweepTime: number, routes: StopRoutes) {
    this.#sweepTime = sweepTime;
    this.#routes = routes;
  }

  /** Holds a signal until it is known whether the command has it. A copy that arrives meanwhile is dropped. */
  add(name: NodeJS.Signals): void {
    if (this.#held.has(name)) return;
    const inquire = (): void => {
      this.#held.set(name, setTimeout(() => this.answer(name, { isSwept: false }), ANSWER_TIME));
      this.#routes.inquire(name);
    };
    this.#held.set(name, setTimeout(inquire, this.#sweepTime));
  }

  /** Ends the hold on a signal. Does nothing if it has already ended. */
  answer(name: NodeJS.Signals, { isSwept }: { readonly isSwept: boolean }): void {
    clearTimeout(this.#held.get(name));
    if (this.#held.delete(name) && !isSwept) this.#routes.forward(name);
  }

  /** Forwards all held signals now. */
  flush(): void {
    for (const name of this.#held.keys()) this.answer(name, { isSwept: false });
  }
}
