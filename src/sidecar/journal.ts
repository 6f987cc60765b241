/**
 * A numbered log of recent events that lets server-sent event clients resume.
 *
 * @module
 */

/** A logged event. */
export interface Entry {
  /** Grows by one with each entry. */
  readonly sequence: number;
  /** The name of the event. */
  readonly event: string;
  /** Single-line JSON. */
  readonly data: string;
}

/** A bounded log of the newest entries. */
export class Journal {
  readonly #capacity: number;
  /**
   * A random prefix of the event ids, so that an id from before a restart of the process is not taken for a current
   * one.
   */
  readonly #epoch = crypto.randomUUID().slice(0, 8);
  readonly #entries: Entry[] = [];
  #last = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** The number of the newest entry; 0 before the first. */
  get last(): number {
    return this.#last;
  }

  /** Appends an entry and evicts the oldest if the log is full. */
  append(event: string, data: unknown): void {
    this.#last++;
    this.#entries.push({ sequence: this.#last, event, data: JSON.stringify(data) });
    if (this.#entries.length > this.#capacity) this.#entries.shift();
  }

  /** Whether all entries after `sequence` are still available. */
  reaches(sequence: number): boolean {
    return sequence <= this.#last && sequence >= this.#last - this.#entries.length;
  }

  /** Returns the entry after `sequence`, if any. */
  after(sequence: number): Entry | undefined {
    return this.#entries[sequence - this.#last + this.#entries.length];
  }

  /** Returns the event id for a sequence number. Clients send it back as `Last-Event-ID`. */
  idOf(sequence: number): string {
    return `${this.#epoch}-${sequence}`;
  }

  /** Parses an event id. Returns undefined if it is invalid or from another run. */
  sequenceOf(id: string): number | undefined {
    const [, epoch, digits] = /^([0-9a-f]{8})-([0-9]{1,15})$/u.exec(id) ?? [];
    return epoch === this.#epoch ? Number(digits) : undefined;
  }
}
