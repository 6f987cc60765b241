/**
 * Keeps statements from following a rollback, where each would commit by itself. The other branches of a `Promise.all`
 * send such statements when one has failed.
 *
 * A gate stands between one transaction and its driver. It sees the text of each statement, and refuses statements once
 * the transaction has been rolled back, whether by the application, by the fence or by the database.
 *
 * @module
 */

import { EventEmitter } from "node:events";
import { StateError } from "../base/errors.ts";
import { hasCode } from "./errors.ts";
import type { Foreign } from "./foreign.ts";

/** Sends the statement `sql` by calling `send`, or rejects if the transaction has been rolled back. */
type Gate = (sql: string, send: () => unknown) => Promise<unknown>;

interface GateOptions {
  /**
   * Whether to send one statement at a time. Otherwise the driver queues statements, and still sends them after a
   * deadlock has rolled the transaction back.
   */
  readonly isSerial?: boolean;
  /**
   * False if the connection may not be in a transaction. A deadlock then stops no later statement, until a BEGIN or a
   * released savepoint has shown that a transaction is open.
   */
  readonly startsOpen?: boolean;
  /**
   * Called once the transaction has committed or rolled back. With this option, the gate lets statements pass again
   * after the rollback, because its connection outlives the transaction.
   */
  readonly onEnd?: () => void;
}

/**
 * The rollback by which the fence refuses a transaction in MySQL. The gate lets no write follow it, because the fence's
 * next statement, START TRANSACTION READ ONLY, would commit that write.
 */
export const REFUSAL_SQL = "ROLLBACK WORK AND CHAIN";
/** MySQL rolls back by itself after a deadlock, and MariaDB also if a row has changed since the snapshot. */
const ROLLBACK_CODES = ["1213", "1020"];
const ROLLBACK = /^ROLLBACK;?$/iu;
const BEGIN = /^(?:BEGIN|START TRANSACTION)\b/iu;
const COMMIT = /^COMMIT;?$/iu;
/**
 * The fence sends this statement in MySQL. Its success proves that a transaction is open, even if no BEGIN was seen, as
 * when `autocommit` is off.
 */
const RELEASE = /^RELEASE SAVEPOINT\b/iu;
const ANY_ROLLBACK = /^ROLLBACK\b/iu;
const SETTING = /^SET\b(?! STATEMENT)[^;]*;?\s*$/iu;

/** Returns the gate of one transaction. */
export function createGate({ isSerial = true, startsOpen = true, onEnd }: GateOptions = {}): Gate {
  let last: Promise<unknown> = Promise.resolve();
  let isRolledBack = false;
  let isOpen = startsOpen;
  // Set once the database or the fence has rolled the transaction back. Later writes are rejected with this error.
  let failure: unknown;
  return (sql, send) => {
    const isRollback = ROLLBACK.test(sql);
    const isBegin = BEGIN.test(sql);
    const mayWrite = !isBegin && !ANY_ROLLBACK.test(sql) && !SETTING.test(sql);
    // After the application's rollback, the pool may have given the connection to another user. So even a BEGIN or a
    // rollback to a savepoint is refused, because it would disturb that user's transaction.
    if (isRolledBack && !isRollback && !SETTING.test(sql)) {
      return Promise.reject(rolledBack());
    }
    if (isRollback) isRolledBack = true;
    const result = last.then(async () => {
      // Every branch of a `Promise.all` gets the original error, so the application sees the deadlock whichever fails
      // first.
      if (failure !== undefined && mayWrite) throw failure;
      if (isRollback || isBegin) failure = undefined;
      if (sql === REFUSAL_SQL) failure = rolledBack();
      if (isRollback || isBegin || COMMIT.test(sql)) isOpen = isBegin;
      try {
        const answer = await send();
        if (RELEASE.test(sql)) isOpen = true;
        if (COMMIT.test(sql)) onEnd?.();
        return answer;
      } catch (error) {
        if (isOpen && hasCode(error, ROLLBACK_CODES)) failure = error;
        throw error;
      } finally {
        if (isRollback && onEnd !== undefined) {
          isRolledBack = false;
          onEnd();
        }
      }
    });
    if (isSerial) last = result.catch(() => {});
    return result;
  };
}

function rolledBack(): StateError {
  return new StateError("Cannot run the statement: its fenced transaction has rolled back");
}

/** Returns a view of a driver's connection, whose statements pass the gate. */
export function behindGate(connection: Foreign, gate: Gate): Foreign {
  function call(name: string, ...args: Foreign[]): unknown {
    const callback = typeof args.at(-1) === "function" ? args.pop() : undefined;
    if (callback === undefined) {
      // Streaming queries bypass the gate, which can only return a promise. `pg` takes a stream as its argument, and
      // the callback API of the MySQL drivers returns one if it gets no callback.
      const isStream = args[0]?.submit !== undefined || connection.config?.trace !== undefined && !connection.Promise;
      return isStream ? connection[name](...args) : gate(textOf(args[0]), () => connection[name](...args));
    }
    const send = (): Promise<unknown[]> =>
      new Promise((resolve, reject) => {
        connection[name](...args, (error: unknown, ...results: unknown[]) => error ? reject(error) : resolve(results));
      });
    gate(textOf(args[0]), send).then((results) => callback(null, ...results as unknown[]), callback);
    // Sequelize expects the emitter that `mysql2` returns.
    return new EventEmitter();
  }
  return new Proxy(connection, {
    get(_, name): unknown {
      const value = connection[name];
      if (typeof value !== "function") return value;
      if (name === "promise") return (): unknown => behindGate(connection.promise(), gate);
      return name === "query" || name === "execute" ? call.bind(undefined, name) : value.bind(connection);
    },
  });
}

/** Returns the statement in the argument of a driver's `query`. */
export function textOf(query: Foreign): string {
  return String(query?.sql ?? query?.text ?? query);
}
