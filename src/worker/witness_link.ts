/**
 * Translates between the core's records and the witness's texts.
 *
 * @module
 */

import type { Effect } from "../core/effect.ts";
import type { InputEvent, Ticket } from "../core/input.ts";
import { isRenewal, isSameRecord, type WitnessRecord } from "../core/message/record.ts";
import type { WitnessCall, WitnessResult } from "../ipc/protocol.ts";
import type { Settings } from "../options/settings.ts";
import { formatRecord, parseRecord } from "../wire/record_text.ts";

const UNCHANGED = "its swap() returns false, although the record is unchanged";

/** One member's link to its witness. */
export class WitnessLink {
  readonly #cluster: string;
  /** Absent unless this member seals with the record's key. */
  readonly #onKey: ((key: string) => void) | undefined;
  /** The key that this member drew, for a record that it founds or renews. */
  readonly #ownKey: string | undefined;
  /** The last key that was read, or else the one that this member would store. */
  #key: string | undefined;
  /** The last record that was read, with its exact text. */
  #last: { readonly record: WitnessRecord; readonly text: string } | undefined;
  /** The text that the newest write replaces. */
  #expected: string | undefined;
  #hasAnswered = false;
  readonly #onLost: () => void;
  /** The record of the latest answer if it has voters, and when its request was sent. Answers can overtake each other. */
  #known: WitnessRecord | undefined;
  #readAt = -Infinity;
  #readError: string | undefined;
  #writeError: string | undefined;

  /** If this member seals with the record's key, `onKey` gets every new one that it finds there. `onLost` is called once for each lineage that the witness loses. */
  constructor({ cluster, witness, secrets }: Settings, onKey: (key: string) => void, onLost: () => void) {
    this.#onLost = onLost;
    this.#cluster = cluster;
    this.#key = this.#ownKey = witness?.sharesKey ? secrets[0]! : undefined;
    this.#onKey = witness?.sharesKey ? onKey : undefined;
  }

  /** Why the last read or the last write has failed. */
  get error(): string | undefined {
    const error = this.#readError ?? this.#writeError;
    // Some clients quote a query's parameters, and this text goes to logs and pages.
    return this.#key === undefined ? error : error?.replaceAll(this.#key, "(hidden)");
  }

  /** Whether this member seals with the record's key, and the witness has not answered yet. */
  get awaitsKey(): boolean {
    return this.#onKey !== undefined && !this.#hasAnswered;
  }

  /** Whether a text is of the lineage that was last read. */
  isKnownLineage(text: string | undefined): boolean {
    try {
      return text !== undefined && parseRecord(text, this.#cluster).record.lineage === this.#last?.record.lineage;
    } catch {
      return false;
    }
  }

  /** Forgets the error of a write that is no longer due. */
  forgetWrite(): void {
    this.#writeError = undefined;
  }

  /**
   * Returns the call that carries out an effect. Every write keeps the key, also one that replaces a lost record. Only
   * a renewal has another.
   */
  callFor({ ticket, swap }: Extract<Effect, { kind: "witness" }>): WitnessCall {
    if (swap === undefined) return { ticket };
    const key = this.#key;
    const textOf = (record: WitnessRecord): string =>
      isSameRecord(record, this.#last?.record) ? this.#last!.text : formatRecord({ record, key });
    const expected = swap.base === null ? undefined : textOf(swap.base);
    this.#expected = expected;
    const next = formatRecord({ record: swap.next, key: isRenewal(swap.base, swap.next) ? this.#ownKey : key });
    return { ticket, swap: { expected, next } };
  }

  /**
   * Passes a result to the core. A text that cannot be read makes the member `fail` if it is the first answer. Later it
   * counts as an outage, so that one wrong write does not end all members at once.
   */
  take(
    { ticket, text, error, isSplit }: WitnessResult,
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
    if (ticket.isWrite) this.#writeError = error ?? (text === this.#expected ? UNCHANGED : undefined);
    if (!ticket.isWrite || error === undefined) this.#readError = error;
    if (record !== undefined) this.#follow(record, ticket);
    run({ kind: "witness", ticket, record, isSplit });
  }

  /** A renewal continues the versions of the lineage before it, and is no loss. */
  #follow(record: WitnessRecord | null, { sentAt }: Ticket): void {
    if (sentAt.now < this.#readAt) return;
    this.#readAt = sentAt.now;
    const known = this.#known;
    if (known !== undefined && record?.lineage !== known.lineage && (record?.version ?? 0) <= known.version) {
      this.#onLost();
    }
    this.#known = record?.sets.length ? record : undefined;
  }

  #read(text: string): WitnessRecord {
    const last = this.#last;
    if (text === last?.text) return last.record;
    const { record, key } = parseRecord(text, this.#cluster);
    if (key !== undefined && key !== this.#key) this.#onKey?.(key);
    this.#key = key ?? this.#key;
    this.#last = { record, text };
    return record;
  }
}
