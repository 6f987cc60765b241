/**
 * Keeps the Lease that stores the jobs within Kubernetes' size limit for annotations. When room runs short, expendable
 * texts are deleted to make room for the others. Those are the histories of past runs, which a job can run without, and
 * the leftovers of removed jobs.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { isEmptyCommands } from "../jobs/records/commands.ts";
import { isHistory } from "../jobs/records/history.ts";
import { isRemovedJob } from "../jobs/records/record.ts";
import type { JsonObject } from "./json.ts";
import { RECORD } from "./labels.ts";
import { STORE_LIMITS } from "./limits.ts";
import { annotationBytesOf, annotationOf, annotationsOf } from "./annotated_lease.ts";

/** Beyond this total size in bytes, no history may grow, and expendable texts are deleted when another text grows. */
const ROOM_WITH_HISTORIES = STORE_LIMITS.annotationBytes - STORE_LIMITS.spareBytes;

/** The annotations of the next write to a Lease. */
export class LeaseDraft {
  /** The new texts by annotation name. `undefined` deletes an annotation. */
  readonly changes: Record<string, string | undefined> = {};
  readonly #texts: Map<string, string>;
  #bytes: number;

  constructor(lease: JsonObject | undefined) {
    this.#texts = new Map(Object.entries(annotationsOf(lease)).map(([name, text]) => [name, String(text)]));
    this.#bytes = annotationBytesOf(lease);
  }

  /** Stores a text under a key. Returns false, and changes nothing, if there is no room for it. */
  put(key: string, text: string): boolean {
    const name = annotationOf(key);
    const growth = bytesOf(name, text) - bytesOf(name, this.#texts.get(name));
    let bytes = this.#bytes + growth;
    if (growth > 0 && bytes > ROOM_WITH_HISTORIES) {
      if (isHistory(text)) return false;
      const evicted: string[] = [];
      for (const [other, size] of this.#expendable()) {
        if (bytes <= ROOM_WITH_HISTORIES) break;
        if (other === name) continue;
        evicted.push(other);
        bytes -= size;
      }
      if (bytes > STORE_LIMITS.annotationBytes) return false;
      for (const other of evicted) this.#set(other, undefined);
    }
    this.#set(name, text);
    return true;
  }

  /** Returns the annotations that may be deleted to make room, with their sizes, the largest first. */
  #expendable(): [name: string, bytes: number][] {
    return [...this.#texts]
      .filter(([name, text]) => name.startsWith(RECORD) && isExpendable(text))
      .map(([name, text]): [string, number] => [name, bytesOf(name, text)])
      .sort(([, one], [, other]) => other - one);
  }

  #set(name: string, text: string | undefined): void {
    this.#bytes += bytesOf(name, text) - bytesOf(name, this.#texts.get(name));
    this.changes[name] = text;
    if (text === undefined) this.#texts.delete(name);
    else this.#texts.set(name, text);
  }
}

/**
 * Whether a text may be deleted. This is judged by its content, because an annotation's name has only a hash of its
 * key.
 */
function isExpendable(text: string): boolean {
  return isHistory(text) || isRemovedJob(text) || isEmptyCommands(text);
}

function bytesOf(name: string, text: string | undefined): number {
  return text === undefined ? 0 : Buffer.byteLength(name + text);
}
