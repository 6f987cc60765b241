/**
 * Sends the calls to the witness through the application's thread, or through the witness's own while that is blocked.
 * A call that is caught by the start of a block counts as a slow one, and is repeated.
 *
 * @module
 */

import type { MessagePortLike } from "../ipc/port.ts";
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
  #port: MessagePortLike | undefined;
  /** Whether the thread's last read in this block has failed. It then gets only reads. */
  #hasFailed = false;

  constructor(owner: RouteOwner) {
    this.#owner = owner;
  }

  /** Whether calls wait for the application's thread. */
  isBlocked(): boolean {
    return this.#port === undefined && this.#owner.isBlocked();
  }

  setPort(port: MessagePortLike | undefined): void {
    this.#port?.close();
    this.#port = port;
    if (port !== undefined) port.onmessage = ({ data }: MessageEvent<RelayAnswer>): void => this.#take(data);
  }

  /** Call it on every tick. */
  review(): void {
    this.#hasFailed &&= this.#owner.isBlocked();
  }

  send(call: RelayCall): void {
    const port = this.#owner.isBlocked() ? this.#port : undefined;
    const isRead = call.type === "witness" && call.swap === undefined;
    const creates = call.type === "witness" && !isRead && call.swap?.expected === undefined;
    if (port !== undefined && (isRead || !(creates || this.#hasFailed))) port.postMessage(call);
    else this.#owner.post(call);
  }

  #take(answer: RelayAnswer): void {
    if (answer.type === "nonce") return this.#owner.onAnswer(answer);
    const { ticket, text, isSplit } = answer;
    const error = answer.error ?? (this.#owner.isKnownLineage(text) ? undefined : OTHER_STORE);
    if (!ticket.isWrite) {
      this.#hasFailed = error !== undefined;
      // The application's thread may answer between two blocks, and only it can tell that the record is lost.
      if (this.#hasFailed) this.#owner.post({ type: "witness", ticket });
    }
    this.#owner.onAnswer(error === undefined ? answer : { type: "witness", ticket, error, isSplit });
  }
}
