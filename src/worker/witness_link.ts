/**
 * Translates between the records that the core works with and the texts that the witness stores. Each record has a
 * _lineage_, a random id that is drawn when the record is created, and a version that grows with each change.
 *
 * @module
 */

import type { Failure } from "../contracts/failure_kind.ts";
import type { Effect } from "../core/effect.ts";
import type { InputEvent, Ticket } from "../core/input.ts";
import { isSameStored, type WitnessRecord } from "../core/message/record.ts";
import type { WitnessCall, WitnessResult } from "../ipc/protocol.ts";
import { formatRecord, parseRecord } from "../wire/record_text.ts";
import type { Keyring } from "./keyring.ts";

const UNCHANGED: Failure = { error: "its swap() returns false, although the record is unchanged", errorKind: "other" };

/** One member's link to its witness. */
export class WitnessLink {
  readonly #cluster: string;
  readonly #keyring: Keyring;
  /** The last record that was read, with its exact text. */
  #last: { readonly record: WitnessRecord; readonly text: string } | undefined;
  /**
   * The text that the latest writes expect to replace, and when the first of them was sent, in monotonic ms. If the
   * witness still holds `expected` after one of these writes, its `swap` is broken. A write that was sent before
   * `firstAt` proves nothing, because it expected another text.
   */
  #write: { readonly firstAt: number; readonly expected: string | undefined } | undefined;
  #hasAnswered = false;
  readonly #onLost: () => void;
  /** The record in the answer to the newest request, if that record has voters. It serves to notice a lost record. */
  #known: WitnessRecord | undefined;
  /** When the request behind `#known` was sent, in monotonic ms. Answers can overtake each other. */
  #readAt = -Infinity;
  /** When the latest request was sent, in monotonic ms. */
  #askedAt = -Infinity;
  /** What `#askedAt` was when an answer first showed the lineage of `#known`. */
  #askedBeforeKnown = -Infinity;
  #readFailure: Failure | undefined;
  #writeFailure: Failure | undefined;

  /** `onLost` is called once each time the witness turns out to have lost its record. */
  constructor(cluster: string, keyring: Keyring, onLost: () => void) {
    this.#onLost = onLost;
    this.#cluster = cluster;
    this.#keyring = keyring;
  }

  /** Why the last read or the last write has failed. */
  get failure(): Failure | undefined {
    const failure = this.#readFailure ?? this.#writeFailure;
    // Some drivers quote a query's parameters in their errors, and so the record's key. This text goes to logs and
    // status pages.
    return failure && { error: this.#keyring.redact(failure.error), errorKind: failure.errorKind };
  }

  /** Whether this member uses the record's key, and the witness has not answered yet. */
  get awaitsKey(): boolean {
    return this.#keyring.sharesKey && !this.#hasAnswered;
  }

  get hasRecord(): boolean {
    return this.#last !== undefined;
  }

  /** Whether a text is of the lineage that was last read. */
  isKnownLineage(text: string | undefined): boolean {
    try {
      return text !== undefined && parseRecord(text, this.#cluster).record.lineage === this.#last?.record.lineage;
    } catch {
      return false;
    }
  }

  /** Forgets why the last write failed. Call it once the core has no failed write to repeat. */
  forgetWrite(): void {
    this.#writeFailure = undefined;
  }

  /** Returns the call that carries out an effect. */
  callFor({ ticket, swap }: Extract<Effect, { kind: "witness" }>): WitnessCall {
    this.#askedAt = ticket.sentAt.now;
    if (swap === undefined) return { ticket };
    const key = this.#keyring.stored;
    const textOf = (record: WitnessRecord): string =>
      isSameStored(record, this.#last?.record) ? this.#last!.text : formatRecord({ record, key });
    const expected = swap.base === null ? undefined : textOf(swap.base);
    if (this.#write === undefined || this.#write.expected !== expected) {
      this.#write = { firstAt: ticket.sentAt.now, expected };
    }
    const next = formatRecord({ record: swap.next, key: this.#keyring.keyFor(swap.base, swap.next) });
    return { ticket, swap: { expected, next } };
  }

  /**
   * Passes a result to the core. If the witness's first answer is a text that cannot be parsed, the member is ended
   * through `fail`. Later, such a text counts as an outage of the witness, so that one wrong write does not end all
   * members at once.
   */
  take(
    { ticket, text, error, errorKind = "other" }: WitnessResult,
    run: (event: InputEvent) => void,
    fail: (error: unknown) => void,
  ): void {
    let record: WitnessRecord | null | undefined;
    try {
      if (error === undefined) record = text === undefined ? null : this.#read(text);
    } catch (flaw) {
      if (!this.#hasAnswered) return fail(flaw);
      error = (flaw as Error).message;
    }
    this.#hasAnswered ||= error === undefined;
    const isUnchanged = text === this.#write?.expected && ticket.sentAt.now >= (this.#write?.firstAt ?? Infinity);
    const failure = error === undefined ? undefined : { error, errorKind };
    if (ticket.isWrite) this.#writeFailure = failure ?? (isUnchanged ? UNCHANGED : undefined);
    if (!ticket.isWrite || error === undefined) this.#readFailure = failure;
    if (record !== undefined) this.#follow(record, ticket);
    run({ kind: "witness", ticket, record, isSplit: errorKind === "split", isLockedOut: errorKind === "former-lock" });
  }

  /**
   * Calls `#onLost` if the record is gone, or has been replaced by another lineage without a higher version. A new
   * lineage with a higher version is no loss: members have deliberately renewed the record and continued its versions.
   */
  #follow(record: WitnessRecord | null, { sentAt }: Ticket): void {
    if (sentAt.now < this.#readAt) return;
    const known = this.#known;
    const isOther = record?.lineage !== known?.lineage;
    if (known !== undefined && isOther && (record?.version ?? 0) <= known.version) {
      // A request that was already under way when the record was first seen may have reached the store before the
      // record was created. Only a later request can show a loss.
      if (sentAt.now <= this.#askedBeforeKnown) return;
      this.#onLost();
    }
    if (isOther) this.#askedBeforeKnown = this.#askedAt;
    this.#readAt = sentAt.now;
    this.#known = record?.sets.length ? record : undefined;
  }

  #read(text: string): WitnessRecord {
    const last = this.#last;
    if (text === last?.text) return last.record;
    const { record, key } = parseRecord(text, this.#cluster);
    if (key !== undefined) this.#keyring.takeStored(key);
    this.#last = { record, text };
    return record;
  }
}
