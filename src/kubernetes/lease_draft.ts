/**
 * Keeps the Lease that stores the jobs within Kubernetes' size limit for annotations. Two kinds of text are deleted:
 *
 * - Leftovers, which removed jobs leave behind because a store cannot delete a key. They go at each removal, since every
 *   request carries the whole Lease, and when room runs short.
 * - Expendable texts, which a job can run without: its history, and the tombstones of the latest removals. They go only
 *   when another kind of text needs their room.
 *
 * Texts are judged by their content, because an annotation's name has only a hash of its key.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { LIMITS } from "../base/limits.ts";
import { isEmptyCommands } from "../jobs/records/commands.ts";
import { isEmptyHistory, isHistory } from "../jobs/records/history.ts";
import { removalTimeIn } from "../jobs/records/record.ts";
import type { JsonObject } from "./json.ts";
import { RECORD } from "./labels.ts";
import { STORE_LIMITS } from "./limits.ts";
import { annotationBytesOf, annotationOf, annotationsOf } from "./annotated_lease.ts";

/** Beyond this total size in bytes, no history may grow, and expendable texts are deleted when another text grows. */
const ROOM_WITH_HISTORIES = STORE_LIMITS.annotationBytes - STORE_LIMITS.spareBytes;

/**
 * How many tombstones are no leftovers. A tombstone keeps a member that still declares its job from restoring the
 * record, and makes `fence` forget the job's progress. So enough stay for an operator to remove all jobs at once.
 */
const KEPT_TOMBSTONES = LIMITS.jobs;

/** The annotations of the next write to a Lease. */
export class LeaseDraft {
  /** The new texts by annotation name. `undefined` deletes an annotation. */
  readonly changes: Record<string, string | undefined> = {};
  readonly #texts: Map<string, string>;
  #bytes: number;
  /** Whether the leftovers are gone. Finding them parses all records, so a batch of writes does it only once. */
  #isSwept = false;

  constructor(lease: JsonObject | undefined) {
    this.#texts = new Map(Object.entries(annotationsOf(lease)).map(([name, text]) => [name, String(text)]));
    this.#bytes = annotationBytesOf(lease);
  }

  /** Stores a text under a key. Returns false if there is no room for it, and then deletes at most leftovers. */
  put(key: string, text: string): boolean {
    const name = annotationOf(key);
    const growth = bytesOf(name, text) - bytesOf(name, this.#texts.get(name));
    const isShort = (): boolean => growth > 0 && this.#bytes + growth > ROOM_WITH_HISTORIES;
    if (isShort() || isTombstone(text)) this.#sweep(name);
    if (isShort() && (isHistory(text) || !this.#makeRoom(name, growth))) return false;
    this.#set(name, text);
    return true;
  }

  /** Deletes the leftovers, except the annotation `written`. */
  #sweep(written: string): void {
    if (this.#isSwept) return;
    this.#isSwept = true;
    const tombstones: { name: string; at: number }[] = [];
    for (const [name, text] of this.#recordsBeside(written)) {
      const at = removalTimeIn(text);
      if (at !== undefined) tombstones.push({ name, at });
      else if (isEmptyHistory(text) || isEmptyCommands(text)) this.#set(name, undefined);
    }
    tombstones.sort((one, other) => other.at - one.at);
    for (const { name } of tombstones.slice(KEPT_TOMBSTONES)) this.#set(name, undefined);
  }

  /**
   * Deletes expendable texts, the largest first, so that the annotation `written` can grow by `growth` bytes. Returns
   * false, and deletes nothing, if they do not free enough.
   */
  #makeRoom(written: string, growth: number): boolean {
    const expendable = this.#recordsBeside(written)
      .filter(([, text]) => isHistory(text) || isTombstone(text))
      .map(([name, text]) => ({ name, size: bytesOf(name, text) }))
      .sort((one, other) => other.size - one.size);
    let bytes = this.#bytes + growth;
    const evicted: string[] = [];
    for (const { name, size } of expendable) {
      if (bytes <= ROOM_WITH_HISTORIES) break;
      evicted.push(name);
      bytes -= size;
    }
    if (bytes > STORE_LIMITS.annotationBytes) return false;
    for (const name of evicted) this.#set(name, undefined);
    return true;
  }

  #recordsBeside(written: string): [name: string, text: string][] {
    return [...this.#texts].filter(([name]) => name.startsWith(RECORD) && name !== written);
  }

  #set(name: string, text: string | undefined): void {
    this.#bytes += bytesOf(name, text) - bytesOf(name, this.#texts.get(name));
    this.changes[name] = text;
    if (text === undefined) this.#texts.delete(name);
    else this.#texts.set(name, text);
  }
}

function isTombstone(text: string): boolean {
  return removalTimeIn(text) !== undefined;
}

function bytesOf(name: string, text: string | undefined): number {
  return text === undefined ? 0 : Buffer.byteLength(name + text);
}
