/**
 * Sends the calls to the witness through the application's thread, or through the witness's own while that is blocked.
 * A call that is caught by the start of a block counts as a slow one, and is repeated.
 *
 * @module
 */

import type { RelayAnswer, RelayCall } from "../ipc/protocol.ts";

const OTHER_STORE = "the main thread is blocked, and the witness's thread does not find this cluster's record";

/** What the route needs of the loop. */
export interface RouteOwner {
  isBlocked(): boolean;
  /** Whether a text is of the lineage that this member has last read. */
  isKnownLineage(text: string | undefined): boolean;
  /** Sends a call to the application's thread. */
  post(call: RelayCall): void;
  onAnswer(answer: RelayAnswer): void;
}

/**
 * The witness's thread has its own copy of the driver, without the application's settings such as `pg.defaults`. That
 * could lead to another database. So it neither creates a record, nor is believed about another one.
 */
export class WitnessRoute {
  readonly #owner: RouteOwner;
  #port: MessagePort | undefined;

  constructor(owner: RouteOwner) {
    this.#owner = owner;
  }

  /** Whether calls wait for the application's thread. */
  isBlocked(): boolean {
    return this.#port === undefined && this.#owner.isBlocked();
  }

  setPort(port: MessagePort | undefined): void {
    this.#port?.close();
    this.#port = port;
    if (port !== undefined) port.onmessage = ({ data }: MessageEvent<RelayAnswer>): void => this.#take(data);
  }

  send(call: RelayCall): void {
    const creates = call.type === "witness" && call.swap !== undefined && call.swap.expected === undefined;
    if (this.#port !== undefined && !creates && this.#owner.isBlocked()) this.#port.postMessage(call);
    else this.#owner.post(call);
  }

  #take(answer: RelayAnswer): void {
    const isForeign = answer.type === "witness" && answer.error === undefined &&
      !this.#owner.isKnownLineage(answer.text);
    this.#owner.onAnswer(isForeign ? { type: "witness", ticket: answer.ticket, error: OTHER_STORE } : answer);
  }
}
