/**
 * Decides when a connection that the library has opened keeps the process alive, and when it closes.
 *
 * @module
 */

import { clearInterval, clearTimeout, setInterval, setTimeout } from "node:timers";
import { onAbort } from "../../base/abort.ts";
import type { Attachment } from "../../host/seams.ts";

const HOLDING_INTERVAL = 3_600_000;

/** The members and calls that use one connection. Jobs and checks call without being members. */
export class Usage {
  /** The members that have not closed. */
  readonly members: Set<Attachment> = new Set();
  readonly #idleTime: number;
  readonly #close: () => void;
  #calls = 0;
  /** Whether the last member has closed during a call. */
  #isDeserted = false;
  #idle: ReturnType<typeof setTimeout> | undefined;

  /** `close` is called once the last member has closed, and after `idleTime` ms without a call. */
  constructor(idleTime: number, close: () => void) {
    this.#idleTime = idleTime;
    this.#close = close;
  }

  /** Adds a member until it closes. Returns its attachment, changed so that it gives each warning once. */
  join(attachment: Attachment): Attachment {
    const said = new Set<string>();
    const warn = (message: string): void => {
      if (!said.has(message)) attachment.warn(message);
      said.add(message);
    };
    const member: Attachment = { ...attachment, warn };
    this.members.add(member);
    this.#isDeserted = false;
    onAbort(member.signal, () => {
      this.members.delete(member);
      this.#isDeserted = this.members.size === 0;
      this.#rest();
    });
    return member;
  }

  /** Runs a call, and keeps the process alive meanwhile, because the sockets do not. Rejects once `signal` aborts. */
  async during<Result>(signal: AbortSignal, call: () => Promise<Result>): Promise<Result> {
    const hold = setInterval(() => {}, HOLDING_INTERVAL);
    clearTimeout(this.#idle);
    this.#calls++;
    try {
      return await new Promise((resolve, reject) => {
        call().then(resolve, reject).finally(onAbort(signal, () => reject(signal.reason)));
      });
    } finally {
      clearInterval(hold);
      this.#calls--;
      this.#rest();
    }
  }

  #rest(): void {
    if (this.#calls > 0) return;
    clearTimeout(this.#idle);
    if (this.#isDeserted) this.#close();
    else this.#idle = setTimeout(this.#close, this.#idleTime).unref();
    this.#isDeserted = false;
  }
}
