/**
 * Leadership in shared memory, so that the application sees its end without waiting for a message from the loop that
 * runs the election.
 *
 * A member's leases are kept in a table of _slots_. Each election has a _cell_ that names the slot of its lease. Many
 * elections share one lease, so a renewal writes the deadline only once. A slot is reused with a new _generation_, and
 * a cell counts only while its generation matches that of the slot.
 *
 * @module
 */

import { LIMITS } from "../base/limits.ts";
import { LeaseClock } from "./lease_clock.ts";
import { ATTEMPTS, Seqlock } from "./seqlock.ts";
import { VIEW_FORMAT, type ViewHandle } from "./view_handle.ts";

/** Fields of a lease: the slot's generation, the monotonic deadline in microseconds and the wall deadline in ms. */
const LEASE_NUMBERS = 3;
/** Fields of a cell: the leading flag, the term, the lease's slot and that slot's generation. */
const CELL_NUMBERS = 4;

/**
 * A lease published by the loop. `deadline` is in ms on the application thread's monotonic clock, and `wallDeadline` is
 * in Unix ms.
 */
export interface PublishedLease {
  readonly slot: number;
  readonly generation: number;
  readonly deadline: number;
  readonly wallDeadline: number;
}

/** The state that the loop publishes for one election. */
export interface PublishedLead {
  readonly leading: boolean;
  readonly term: number;
  readonly slot: number;
  readonly generation: number;
}

/** A member's leases, shared between its two threads. */
export class SharedLeases {
  /** The shared memory to pass to the other thread. */
  readonly buffer: SharedArrayBuffer;
  readonly #locks: Seqlock[] = [];

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(LIMITS.leases * Seqlock.bytes(LEASE_NUMBERS))) {
    this.buffer = buffer;
  }

  /** Called by the loop. Values are rounded down, which can only make a deadline earlier. */
  publish({ slot, generation, deadline, wallDeadline }: PublishedLease): void {
    this.at(slot)?.write(generation, deadline * 1000, wallDeadline);
  }

  /** Returns the lease in a slot. */
  at(slot: number): Seqlock | undefined {
    if (slot >= LIMITS.leases) return undefined;
    return this.#locks[slot] ??= new Seqlock(this.buffer, slot * Seqlock.bytes(LEASE_NUMBERS), LEASE_NUMBERS);
  }
}

/** The leadership state of one election, shared between a member's two threads. */
export class LeaseView {
  /** The shared memory to pass to the other thread. */
  readonly buffer: SharedArrayBuffer;
  readonly #leases: SharedLeases;
  readonly #cell: Seqlock;
  readonly #clock: LeaseClock;
  readonly #silence: Silence;
  // Cached copies of the cell and its lease, with their versions.
  readonly #lead = [0, 0, 0, 0];
  #leadVersion = -1;
  #leaseSlot: Seqlock | undefined;
  readonly #lease = [0, 0, 0];
  #leaseVersion = -1;

  constructor(
    leases: SharedLeases,
    buffer: SharedArrayBuffer = new SharedArrayBuffer(Seqlock.bytes(CELL_NUMBERS) + Silence.BYTES),
    clock: LeaseClock = new LeaseClock(),
  ) {
    this.#clock = clock;
    this.#silence = new Silence(buffer);
    this.buffer = buffer;
    this.#leases = leases;
    this.#cell = new Seqlock(buffer, 0, CELL_NUMBERS);
  }

  /** Called by the loop to publish a new state. */
  publish({ leading, term, slot, generation }: PublishedLead): void {
    this.#cell.write(leading ? 1 : 0, term, slot, generation);
  }

  /** Silences the view, or ends that. While it is silenced, no thread sees this member as the leader. */
  silence(silenced: boolean): void {
    this.#silence.isOn = silenced;
  }

  /** Whether the lease holds at this instant, by both the monotonic clock and the wall clock. */
  isLeader(): boolean {
    for (let attempt = 0; attempt < ATTEMPTS && !this.#silence.isOn; attempt++) {
      const holds = this.#holds();
      // If the cell has changed meanwhile, the lease that was read may no longer be this election's, so read again.
      if (this.#cell.version === this.#leadVersion) return holds;
    }
    return false;
  }

  #holds(): boolean {
    if (!this.#isFresh()) return false;
    // Object patterns are used, because array destructuring would run an iterator on every call of this hot path.
    const { 0: leading, 3: generation } = this.#lead;
    const { 0: taken, 1: deadline, 2: wallDeadline } = this.#lease;
    return leading === 1 && taken === generation && this.#clock.isBefore(deadline!, wallDeadline!);
  }

  /** Returns what another thread needs to read this view. */
  share(): ViewHandle {
    return { format: VIEW_FORMAT, view: this.buffer, leases: this.#leases.buffer };
  }

  /** Returns the term of the current lease, or `undefined`. */
  term(): number | undefined {
    return this.isLeader() ? this.#lead[1] : undefined;
  }

  /** Returns the remaining lease time in ms, or 0 if there is no lease. */
  remaining(): number {
    return this.isLeader() ? this.#clock.until(this.#lease[1]!, this.#lease[2]!) : 0;
  }

  #isFresh(): boolean {
    if (this.#cell.version !== this.#leadVersion) {
      this.#leadVersion = this.#cell.read(this.#lead) ?? -1;
      this.#leaseSlot = this.#leases.at(this.#lead[2]!);
      this.#leaseVersion = -1;
    }
    if (this.#leadVersion === -1 || this.#leaseSlot === undefined) return false;
    if (this.#leaseSlot.version !== this.#leaseVersion) this.#leaseVersion = this.#leaseSlot.read(this.#lease) ?? -1;
    return this.#leaseVersion !== -1;
  }
}

/**
 * A flag in shared memory by which the application's thread overrides the view. It lets `resign()`, `close()` and the
 * death of the worker end a lead for all threads at once, without waiting for the loop to write the cell.
 */
class Silence {
  /** The size of the flag. */
  static readonly BYTES = 4;
  readonly #word: Int32Array;

  /** Uses the last bytes of `buffer`. */
  constructor(buffer: SharedArrayBuffer) {
    this.#word = new Int32Array(buffer, buffer.byteLength - Silence.BYTES, 1);
  }

  /** Whether the view must deny any lead. */
  get isOn(): boolean {
    return Atomics.load(this.#word, 0) === 1;
  }

  set isOn(isOn: boolean) {
    Atomics.store(this.#word, 0, isOn ? 1 : 0);
  }
}
