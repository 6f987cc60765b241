/**
 * The documents of a witness in MongoDB, and the commands that use them. They go through `db.command()` and not the
 * collection's methods. That way the driver applies none of the client's concerns, read preference or BSON options, and
 * does not retry a write whose reply was lost.
 *
 * @module
 */

import { onMoving } from "../../base/change_advice.ts";
import { hiddenString } from "../connection/hidden.ts";
import { type Link, STATEMENT_TIME } from "../connection/link.ts";
import { withReaderRemedy } from "../connection/reader_remedy.ts";
import type { BlockedWrites } from "./blocked_writes.ts";

/** The part of a `Db` of the package `mongodb` that the witness uses. */
export interface MongodbDatabase {
  /** Its name. */
  readonly databaseName: string;
  /**
   * Runs a command.
   *
   * @param command The command, with its own concerns.
   * @param options Which server runs it.
   * @returns The server's reply.
   */
  command(command: Record<string, unknown>, options: { readPreference: "primary" }): Promise<unknown>;
}

interface Failure {
  readonly code?: number;
  readonly errmsg?: string;
}

interface Reply {
  /** Present in every reply, except those of a standalone server. */
  readonly operationTime?: unknown;
  readonly n?: number;
  readonly value?: object | null;
  readonly cursor?: { readonly firstBatch: readonly object[] };
  readonly writeErrors?: readonly Failure[];
  readonly writeConcernError?: Failure;
}

/** The codes of the server's errors. */
export const MONGODB_CODES = {
  unauthorized: 13,
  authenticationFailed: 18,
  notAReplicaSet: 123,
  documentDbLacks: 303,
  atlasRefusal: 8000,
  duplicateKey: 11_000,
} as const;

const JOURNALED_MAJORITY = { w: "majority", j: true, wtimeout: STATEMENT_TIME } as const;
/**
 * The write concern for a standalone server. With "majority", MongoDB 8.3 would answer before its journal has the
 * write, in spite of `j`.
 */
const JOURNALED_ALONE = { w: 1, j: true } as const;
/** Makes a command compare texts exactly. The collection's default collation may ignore case or accents. */
const EXACT_COLLATION = { locale: "simple" } as const;
const DOCUMENT_ATTEMPTS = 3;

/** The witness's calls on a collection, which holds one document `{ _id: KEY, text: TEXT }` for each key. */
export class Documents implements Link {
  readonly #database: MongodbDatabase;
  readonly #blocked: BlockedWrites;
  readonly #name: string;
  readonly #title: string;
  /** Whether the latest read found a server without a replica set. Undefined until a read has shown which it is. */
  #isStandalone: boolean | undefined;
  /**
   * The field that makes a command compare texts exactly. It is empty for a server without collations, such as
   * DocumentDB before 8, which always compares exactly.
   */
  #exactly: object = { collation: EXACT_COLLATION };

  constructor(database: MongodbDatabase, blocked: BlockedWrites, name = "democracy_witness") {
    this.#database = database;
    this.#blocked = blocked;
    this.#name = name;
    this.#title = `the collection ${database.databaseName}.${name}`;
  }

  async read(key: string): Promise<string | undefined> {
    const document = await this.#find(key).catch((error) => {
      const { code, message } = Object(error);
      if (code === MONGODB_CODES.documentDbLacks && /collation\W+is .*not .*supported/iu.test(message)) {
        this.#exactly = {};
        return this.#find(key);
      }
      if (code !== MONGODB_CODES.notAReplicaSet) throw error;
      this.#isStandalone = true;
      return this.#findStandalone(key);
    });
    return this.#textOf(key, document);
  }

  /** On a standalone server, `read` runs an update. A login that may not do so gets a plain `find`. */
  peek(key: string): Promise<string | undefined> {
    return this.read(key).catch(async (error) => {
      if (!this.#isStandalone || error?.cause?.code !== MONGODB_CODES.unauthorized) throw error;
      const { cursor } = await this.#run(this.#findCommand(key));
      return this.#textOf(key, cursor?.firstBatch[0]);
    });
  }

  /**
   * Stores `next` if the text is `expected`. A write that changes nothing waits for no replica, so a deposed primary
   * can answer it from stale data. A mismatch, or a swap of a text for itself, is therefore confirmed by a linearizable
   * read.
   */
  async swap(key: string, expected: string | undefined, next: string, signal: AbortSignal): Promise<boolean> {
    if (expected === next) return await this.read(key) === expected;
    if (this.#isStandalone === undefined && await this.read(key) !== expected) return false;
    for (let attempt = 0; attempt < DOCUMENT_ATTEMPTS; attempt++) {
      signal.throwIfAborted();
      if (await this.#blocked.run(() => this.#write(key, expected, next))) return true;
      if (await this.read(key) !== expected) return false;
    }
    throw new Error(
      expected === undefined
        ? `${this.#title} takes ${JSON.stringify(key)} for a duplicate of another key; use a collection without a ` +
          `default collation or another unique index. ${onMoving("the collection")}`
        : `the document ${JSON.stringify(key)} in ${this.#title} changed during each of ${DOCUMENT_ATTEMPTS} attempts`,
    );
  }

  #textOf(key: string, document: object | undefined): string | undefined {
    if (document === undefined) return undefined;
    const text: unknown = Reflect.get(document, "text");
    if (typeof text === "string") return text;
    throw new Error(`the document ${JSON.stringify(key)} in ${this.#title} has no text, so it is not the witness's`);
  }

  #findCommand(key: string): Record<string, unknown> {
    return { find: this.#name, filter: { _id: key }, limit: 1, singleBatch: true, ...this.#exactly };
  }

  async #find(key: string): Promise<object | undefined> {
    const { cursor } = await this.#run({ ...this.#findCommand(key), readConcern: { level: "linearizable" } });
    if (cursor === undefined) throw new Error("the reply to find has no cursor");
    this.#isStandalone = false;
    return cursor.firstBatch[0];
  }

  /**
   * Reads on a standalone server, where `find` can show writes that a crash would undo. This update changes nothing,
   * but returns the document only once the journal is on disk.
   */
  async #findStandalone(key: string): Promise<object | undefined> {
    const { value } = await this.#runDurably({
      findAndModify: this.#name,
      query: { _id: key },
      update: { $setOnInsert: { text: "" } },
      ...this.#exactly,
    });
    return value ?? undefined;
  }

  /** Resolves to whether it has written. */
  async #write(key: string, expected: string | undefined, next: string): Promise<boolean> {
    const text = hiddenString(next);
    const command = expected === undefined ? { insert: this.#name, documents: [{ _id: key, text }] } : {
      update: this.#name,
      updates: [{ q: { _id: key, text: hiddenString(expected) }, u: { $set: { text } }, ...this.#exactly }],
    };
    const { n, writeErrors: [failure] = [] } = await this.#runDurably(command);
    if (failure === undefined) return n === 1;
    if (expected === undefined && failure.code === MONGODB_CODES.duplicateKey) return false;
    throw Object.assign(new Error(`${this.#title} refused a write: ${failure.errmsg}`), { code: failure.code });
  }

  /** Runs a write, and throws unless it is safe from a crash and a failover. */
  async #runDurably(command: Record<string, unknown>): Promise<Reply> {
    const isStandalone = this.#isStandalone === true;
    const reply = await this.#run({ ...command, writeConcern: isStandalone ? JOURNALED_ALONE : JOURNALED_MAJORITY });
    const { writeConcernError, operationTime } = reply;
    if (writeConcernError !== undefined) throw new Error(`the write is not confirmed: ${writeConcernError.errmsg}`);
    if (isStandalone === (operationTime === undefined)) return reply;
    this.#isStandalone = undefined;
    throw new Error("the write is not confirmed: the server has joined or left a replica set, or is not MongoDB");
  }

  async #run(command: Record<string, unknown>): Promise<Reply> {
    try {
      const bounded = { ...command, maxTimeMS: STATEMENT_TIME };
      return await this.#database.command(bounded, { readPreference: "primary" }) as Reply;
    } catch (cause) {
      if (Object(cause).code !== MONGODB_CODES.unauthorized) throw cause;
      const denial = (actions: string, role: string): string =>
        `not authorized to ${actions} in ${this.#title}; log in as a user who may, or run ` +
        `db.grantRolesToUser(USER, [{ role: "${role}", db: "${this.#database.databaseName}" }])`;
      const error = new Error(denial("find, insert and update", "readWrite"), { cause });
      throw withReaderRemedy(error, denial("find", "read"));
    }
  }
}
