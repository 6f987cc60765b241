/**
 * Spreads the sending of custom messages over time, so that heartbeats go first.
 *
 * Heartbeats share this thread, its socket and each receiver's buffer with the messages. So a burst of messages gets
 * only a share of the thread's time. Unlike a fixed rate, a share of time adapts to the speed of the machine. It
 * protects the receivers too, because a datagram costs about as much to decrypt as to encrypt.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";

/**
 * The share of the thread's time that sending may take. It starts at `first`, and falls to `least` while a peer is slow
 * to answer, because that peer's buffer may be full. Otherwise it grows towards `most`, slowly enough for the next
 * heartbeats to show whether the receivers keep up.
 */
const SHARE = { least: 1 / 16, first: 1 / 2, most: 7 / 8 } as const;
const INTERVALS_TO_DOUBLE = 3;
/**
 * The most sending time that can be saved up while idle: `ms`, or this fraction of a heartbeat interval if that is
 * less. Ordinary traffic needs less than that, and so never waits.
 */
const SAVED = { ms: 20, intervals: 1 / 10 } as const;
/** The datagrams that may wait in the socket ahead of a heartbeat: at the start of a burst, and after its first pause. */
const QUEUED = { atFirst: 512, later: 64 } as const;

/** A message that is being sent. Each call of `next` sends a few of its datagrams. */
export type Sending = Iterator<void, void>;

/** What the pacer asks of the loop. */
export interface PacerLink {
  /** Called before each batch of datagrams. If it returns false, all queued messages are dropped. */
  maySend(): boolean;
  /** The number of datagrams that the socket has yet to hand to the system. */
  queued(): number;
  /** Whether an answer to a heartbeat is overdue. */
  isCongested(): boolean;
  /** Called when the last sending that waited has ended. */
  onEmpty(): void;
}

/** A queue of sendings. It has a timer only while some wait. */
export class Pacer {
  readonly #clock: Clock;
  readonly #link: PacerLink;
  readonly #interval: number;
  readonly #mostCredit: number;
  readonly #urgent: Sending[] = [];
  readonly #ordinary: Sending[] = [];
  /** The ms that may be spent on sending, as of `#creditAt`. */
  #credit: number;
  #creditAt: number;
  #share: number = SHARE.first;
  #isSending = false;
  #cancelPause: (() => void) | undefined;

  /** `interval` is the time between heartbeats, in ms. */
  constructor(clock: Clock, interval: number, link: PacerLink) {
    this.#clock = clock;
    this.#link = link;
    this.#interval = interval;
    this.#credit = this.#mostCredit = Math.min(SAVED.ms, SAVED.intervals * interval);
    this.#creditAt = clock.now();
  }

  /** Sends at once, unless a burst is under way. Urgent sendings overtake the others, and each kind keeps its order. */
  add(sending: Sending, isUrgent: boolean): void {
    (isUrgent ? this.#urgent : this.#ordinary).push(sending);
    if (!this.#isSending && this.#cancelPause === undefined) this.#run(QUEUED.atFirst);
  }

  /** Sends what waits without a pause, for `ms` at most. */
  flush(ms: number): void {
    const end = this.#clock.now() + ms;
    if (this.size > 0) this.#sendWhile(() => this.#clock.now() < end);
  }

  /** Discards the sendings that wait, and returns their number. */
  clear(): number {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
    return this.#urgent.splice(0).length + this.#ordinary.splice(0).length;
  }

  /** The number of sendings that have not ended. */
  get size(): number {
    return this.#urgent.length + this.#ordinary.length;
  }

  #run(mostQueued: number): void {
    const start = this.#clock.now();
    const passed = start - this.#creditAt;
    const credit = Math.min(this.#mostCredit, this.#credit + passed * this.#share);
    this.#sendWhile(() => this.#clock.now() - start < credit && this.#link.queued() < mostQueued);
    // Overspent time makes the credit negative. That debt is limited, because the time may have gone to a pause of the
    // whole process.
    this.#credit = Math.max(-this.#mostCredit / 2, credit - (this.#clock.now() - start));
    this.#creditAt = start;
    this.#share = this.#nextShare(passed, credit === this.#mostCredit);
    if (this.size === 0) return this.#link.onEmpty();
    const repaidAt = start - this.#credit / this.#share;
    this.#cancelPause = this.#clock.after(Math.max(1, Math.ceil(repaidAt - this.#clock.now())), () => {
      this.#cancelPause = undefined;
      this.#run(QUEUED.later);
    });
  }

  /**
   * Returns the share after `passed` ms. If the share was not used up, nothing has shown that the receivers can keep up
   * with it, so it is capped at `SHARE.first`.
   */
  #nextShare(passed: number, wasUnused: boolean): number {
    if (this.size > 0 && this.#link.isCongested()) return SHARE.least;
    const grown = this.#share * 2 ** (passed / (INTERVALS_TO_DOUBLE * this.#interval));
    return Math.min(grown, wasUnused ? SHARE.first : SHARE.most);
  }

  #sendWhile(hasTime: () => boolean): void {
    this.#isSending = true;
    if (!this.#link.maySend()) this.clear();
    while (this.size > 0 && hasTime()) {
      const queue = this.#urgent.length > 0 ? this.#urgent : this.#ordinary;
      if (queue[0]!.next().done) queue.shift();
    }
    this.#isSending = false;
  }
}
