/**
 * Leadership state in memory shared by the loop and the application thread. The application sees the end of its
 * leadership without waiting for a message.
 *
 * @module
 */

import { LeaseClock } from "./lease_clock.ts";
import { Seqlock } from "./seqlock.ts";
import { Silence } from "./silence.ts";
import { VIEW_FORMAT, type ViewHandle } from "./view_handle.ts";

/** Fields: the leading flag, the term, the monotonic deadline in microseconds and the wall-clock deadline in ms. */
const VIEW_NUMBERS = 4;
/** Offset of the application thread's heartbeat, a 64-bit cell that holds monotonic microseconds. */
const STAMP_BYTE = Seqlock.bytes(VIEW_NUMBERS);
const VIEW_BYTES = STAMP_BYTE + 8 + Silence.BYTES;

/** The leadership state that the loop publishes. */
export interface Leadership {
  readonly leading: boolean;
  readonly term: number;
  /** The deadline in ms on the application thread's monotonic clock. */
  readonly deadline: number;
  /** The deadline in Unix ms. */
  readonly wallDeadline: number;
}

/** The state of a member that does not lead. */
export const NOT_LEADING: Leadership = { leading: false, term: 0, deadline: 0, wallDeadline: 0 };

/** One member's leadership, as both of its threads see it. */
export class SharedView {
  /** The shared memory to pass to the other thread. */
  readonly buffer: SharedArrayBuffer;
  readonly #lock: Seqlock;
  readonly #stamp: BigInt64Array;
  readonly #clock: LeaseClock;
  readonly #silence: Silence;
  // A cached copy of the buffer, valid while the version equals `#version`.
  readonly #read = [0, 0, 0, 0];
  #version = -1;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(VIEW_BYTES), clock: LeaseClock = new LeaseClock()) {
    this.#clock = clock;
    this.#silence = new Silence(buffer);
    this.buffer = buffer;
    this.#lock = new Seqlock(buffer, 0, VIEW_NUMBERS);
    this.#stamp = new BigInt64Array(buffer, STAMP_BYTE, 1);
  }

  /** Called by the loop to publish a new state. Values are rounded down, which can only make a deadline earlier. */
  publish({ leading, term, deadline, wallDeadline }: Leadership): void {
    this.#lock.write(leading ? 1 : 0, term, deadline * 1000, wallDeadline);
  }

  /** Called by the application thread to show that it is running. `now` is its monotonic time in ms. */
  stamp(now: number): void {
    Atomics.store(this.#stamp, 0, BigInt(Math.floor(now * 1000)));
  }

  /** Called by the loop. Returns the latest stamp in ms. */
  stamped(): number {
    return Number(Atomics.load(this.#stamp, 0)) / 1000;
  }

  /** Sets or lifts the application's veto. While it is set, no thread sees this member as the leader. */
  silence(silenced: boolean): void {
    this.#silence.isOn = silenced;
  }

  /** Whether the lease holds at this instant, by both clocks. */
  isLeader(): boolean {
    if (this.#silence.isOn || (this.#lock.version !== this.#version && !this.#refresh())) return false;
    const [leading, , deadline, wallDeadline] = this.#read;
    return leading === 1 && this.#clock.isBefore(deadline!, wallDeadline!);
  }

  /** Returns what another thread needs to read this view. */
  share(): ViewHandle {
    return { format: VIEW_FORMAT, view: this.buffer };
  }

  /** Returns the term of the current lease, or `undefined`. */
  term(): number | undefined {
    return this.isLeader() ? this.#read[1] : undefined;
  }

  /** Returns the remaining lease time in ms, or 0 if there is no lease. */
  remaining(): number {
    return this.isLeader() ? this.#clock.until(this.#read[2]!, this.#read[3]!) : 0;
  }

  #refresh(): boolean {
    const version = this.#lock.read(this.#read);
    this.#version = version ?? -1;
    return version !== undefined;
  }
}
