/**
 * Matches the answers of the loop, which runs the election, to the requests that this thread has sent it.
 *
 * @module
 */

import { turn } from "../base/turn.ts";

/** For how many turns of the event loop `finish` answers further requests. A loop of requests must not hold it up. */
const MAX_LAST_TURNS = 8;

/** Open requests of one kind. */
export class Requests<Answer> {
  readonly #pending = new Map<number, (answer: Answer) => void>();
  #last = 0;
  /** Set during `finishAfter`. */
  #onOpen: (() => void) | undefined;

  /** The number of pending requests. */
  get size(): number {
    return this.#pending.size;
  }

  /** Calls `post` with the number of a new request, and waits for its answer. */
  open(post: (request: number) => void): Promise<Answer> {
    const request = ++this.#last;
    return new Promise((resolve) => {
      this.#pending.set(request, resolve);
      post(request);
      this.#onOpen?.();
    });
  }

  /** Resolves a request. */
  answer(request: number, answer: Answer): void {
    this.#pending.get(request)?.(answer);
    this.#pending.delete(request);
  }

  /** Resolves all pending requests with the same answer once the loop is gone. */
  end(answer: Answer): void {
    for (const resolve of this.#pending.values()) resolve(answer);
    this.#pending.clear();
  }

  /** Like `end`, but also lets the callers go on from their `await`, and answers the requests that they make next. */
  async finish(answer: Answer): Promise<void> {
    for (let turns = 0; turns < MAX_LAST_TURNS && this.#pending.size > 0; turns++) {
      this.end(answer);
      await turn();
    }
  }

  /** Like `finish`, but goes on answering until `ended` has resolved, because that may await a request. */
  async finishAfter(ended: Promise<unknown>, answer: Answer): Promise<void> {
    // Not at once, or a loop of requests would keep the timer that limits `ended` from running.
    this.#onOpen = () => void turn().then(() => this.end(answer));
    this.end(answer);
    await ended;
    this.#onOpen = undefined;
    await this.finish(answer);
  }
}
