/**
 * The advisory locks by which a transaction waits for the fence's row in Postgres. Safety does not rest on them.
 *
 * A holder is one leadership or one run of a job, and holders are ordered by token and then by claim, a counter of one
 * member's runs. The rival is the session that has the row. Besides the row's lock, each transaction takes locks whose
 * keys encode its token and claim. A waiter reads those from `pg_locks`, and may end the session of an earlier holder.
 *
 * @module
 */

import { hash } from "node:crypto";
import { ON_CHANGING } from "../base/change_advice.ts";
import { literal } from "../witness/postgres/names.ts";
import { noTransactionError } from "./errors.ts";
import type { RowValues, Transaction } from "./row.ts";
import { ENDABLE_AGE, type Waiter } from "./waiter.ts";

// All values are sent as text, because libraries disagree about any other type.
export const BIGINT = "?::text::bigint";
export const IN_TRANSACTION = `txid_current() = ${BIGINT}`;

/** How long one try waits for the row's lock, in ms. Between tries, the waiter checks its signal and the rival. */
const ROW_PAUSE = 200;
/** The ms of an occasional longer try. Postgres looks for a deadlock only after `deadlock_timeout`, by default 1 s. */
export const LONG_PAUSE = 1200;
const TRIES_PER_LONG_PAUSE = 15;

/** 64-bit keys. Every release must derive the same ones. */
interface Keys {
  /** Held by the transaction that has the row. */
  readonly row: bigint;
  /**
   * A session whose driver survives being ended holds two more locks: `mark` XOR its token, and `check` XOR its token.
   * A waiter decodes the token from them. Two are needed, because a single key could belong to any unrelated lock.
   */
  readonly mark: bigint;
  readonly check: bigint;
  /**
   * Derived from the member and its token. Each transaction locks this key XOR its claim, so that the transactions of
   * one holder queue behind each other.
   */
  readonly queue: bigint;
}

function keysOf({ key, holder: [token, member] }: RowValues): Keys {
  const [ofRow, ofMember] = [key, [...key, token, member]]
    .map((parts) => hash("sha256", JSON.stringify(parts), "buffer"));
  const mark = ofRow!.readBigInt64BE(8);
  const check = ofRow!.readBigInt64BE(16);
  return {
    row: ofRow!.readBigInt64BE(0),
    mark,
    // A token changes only the low 53 bits. If `mark` and `check` agreed in all higher bits, a waiter could mistake one
    // lock for the other and decode a wrong token.
    check: (mark ^ check) >> 53n === 0n ? ~check : check,
    queue: ofMember!.readBigInt64BE(0),
  };
}

const MARK = "pg_try_advisory_xact_lock_shared(nullif(?::text, '')::bigint)";

/**
 * An SQL expression that tries to take the row's lock, and says whether it has. It first takes the locks that identify
 * the holder, and so waits only for other transactions of the same holder.
 */
export const TRY_LOCK = `CASE WHEN concat(pg_advisory_xact_lock(${BIGINT}), ${MARK}, ${MARK}) IS NOT NULL
  THEN pg_try_advisory_xact_lock(${BIGINT}) END`;

/** Returns the parameters of {@linkcode TRY_LOCK}. */
export function lockValues(tx: Transaction, values: RowValues): string[] {
  const { row, mark, check, queue } = keysOf(values);
  const [token, , claim] = values.holder;
  const marks = [mark, check].map((key) => tx.sessionEnd === "survives" ? key ^ BigInt(token) : "");
  return [queue ^ BigInt(claim), ...marks, row].map(String);
}

/** Returns an expression for a timeout of the session in ms, which is NULL if that is off. */
export function timeoutOf(setting: string): string {
  return `nullif(extract(epoch FROM current_setting('${setting}')::interval) * 1000, 0)::bigint`;
}

/** Returns a block that undoes its statements, without an error, if they wait for a lock for `ms`. */
export function briefly(ms: number | string, statements: string): string {
  return `
    DECLARE own text := current_setting('lock_timeout');
    BEGIN
      PERFORM set_config('lock_timeout', least(${ms}, ${timeoutOf("statement_timeout")} / 2 + 1)::text, true);
      ${statements}
      PERFORM set_config('lock_timeout', own, true);
    EXCEPTION WHEN lock_not_available THEN NULL;
    END`;
}

// A DO block takes no parameters and returns no rows. Pasting values into it would make each statement distinct, and
// drivers keep every distinct statement prepared. So transaction-local settings carry the values in and out.
const ASK_SQL = `SELECT set_config('democracy.waiter', ?::text, true) WHERE ${IN_TRANSACTION}`;
const ANSWER_SQL =
  `SELECT concat_ws(' ', pg_try_advisory_xact_lock(${BIGINT})::text, current_setting('democracy.rival'))`;

function given(name: keyof Keys | "token" | "claim" | "waited" | "pause"): string {
  return `(waiter->>'${name}')::bigint`;
}

const FIND_RIVAL = `
  WITH locks AS (
    SELECT pid, (classid::bigint << 32) | objid::bigint AS key FROM pg_catalog.pg_locks
    WHERE locktype = 'advisory' AND objsubid = 1 AND granted AND pid <> pg_backend_pid()
      AND database = (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database())
  ), held AS (SELECT * FROM locks WHERE pid IN (SELECT pid FROM locks WHERE key = ${given("row")}))
  SELECT pid,
    max(key # ${given("mark")}) FILTER (
      WHERE (key # ${given("mark")}) >> 53 = 0 AND key # ${given("mark")} # ${given("check")} IN (SELECT key FROM held)
    ),
    max(key # ${given("queue")}) FILTER (WHERE (key # ${given("queue")}) >> 32 = 0)
  INTO rival, token, claim FROM held GROUP BY pid;`;

/**
 * Ends the rival's session if it belongs to an earlier holder and its transaction is old enough. The age is read last,
 * so a session that has begun another transaction since it was found is too young and is spared.
 */
const END_RIVAL = `
  IF token IS NULL THEN verdict := 'unmarked';
  ELSIF ((token, claim) < (${given("token")}, ${given("claim")})) IS NOT TRUE THEN verdict := 'later';
  ELSIF (waiter->>'isEntitled')::boolean THEN
    PERFORM pg_stat_clear_snapshot();
    PERFORM FROM pg_catalog.pg_stat_activity
      WHERE pid = rival AND xact_start <= clock_timestamp() - interval '${ENDABLE_AGE} ms';
    IF FOUND THEN
      IF pg_terminate_backend(rival) THEN verdict := 'ended'; END IF;
    END IF;
  END IF;`;

/**
 * Tries `END_RIVAL` again as the login role. A session belongs to its login, so after SET ROLE or `ALTER ROLE … SET
 * role` the current role may not end even the session of a member with the same login. The raised error undoes the
 * change of role, while the variable `verdict` keeps its value.
 */
const END_RIVAL_AS_LOGIN = `
  IF verdict = 'spared' AND rival IS NOT NULL AND current_user <> session_user THEN
    BEGIN
      PERFORM set_config('role', 'none', true);
      ${END_RIVAL}
      RAISE 'undo';
    EXCEPTION WHEN OTHERS THEN NULL;
    END;
  END IF;`;

/**
 * One try: finds the rival, ends it if allowed, and waits briefly for the row's lock. It waits in the lock's queue and
 * not in a sleep, or an earlier holder that runs one transaction after another would never let the waiter in.
 */
const WAIT_SQL = `DO ${
  literal(`
  DECLARE
    waiter json := current_setting('democracy.waiter');
    lock_left bigint := ${timeoutOf("lock_timeout")} - ${given("waited")};
    statement_left bigint := ${timeoutOf("statement_timeout")} - ${given("waited")};
    rival integer; token bigint; claim bigint; verdict text := 'spared';
  BEGIN
    IF lock_left <= 0 THEN
      RAISE lock_not_available USING MESSAGE = 'The fence has waited for its row until the lock timeout';
    ELSIF statement_left <= 0 THEN
      RAISE query_canceled USING MESSAGE = 'The fence has waited for its row until the statement timeout';
    END IF;
    BEGIN
      ${FIND_RIVAL}
      ${END_RIVAL}
    EXCEPTION WHEN insufficient_privilege THEN NULL;
    END;
    ${END_RIVAL_AS_LOGIN}
    PERFORM set_config('democracy.rival', concat_ws(' ', ${given("row")}, verdict, rival), true);
    ${briefly(`${given("pause")}, lock_left, statement_left`, `PERFORM pg_advisory_xact_lock(${given("row")});`)};
  END`)
}`;

const WHY_BLOCKED: Readonly<Record<string, string>> = {
  unmarked: 'Its driver is not known to survive the end of its session, so limit it with the option "idleTimeout"',
  later: 'It is not of an earlier leader or run, so check that each service has its own "cluster" name. ' +
    ON_CHANGING.cluster,
  spared: "Neither this role nor its login may see or end it, so let all members log in as one role, " +
    "without SET SESSION AUTHORIZATION",
  ended: "It was told to end, but goes on",
};

/** Waits until the transaction `id` has the row's lock. */
export async function awaitLock(tx: Transaction, values: RowValues, id: string, waiter: Waiter): Promise<void> {
  const keys = Object.fromEntries(Object.entries(keysOf(values)).map(([name, key]) => [name, String(key)]));
  const [token, , claim] = values.holder;
  for (let tries = 1;; tries++) {
    const waited = tries === 1 ? 0 : waiter.waited();
    const pause = tries % TRIES_PER_LONG_PAUSE === 0 ? LONG_PAUSE : ROW_PAUSE;
    const question = JSON.stringify({ token, claim, waited, pause, isEntitled: waiter.isEntitled(), ...keys });
    if ((await tx.run(ASK_SQL, [question, id])).length === 0) throw noTransactionError();
    await tx.run(WAIT_SQL);
    const [answer] = await tx.run(ANSWER_SQL, [keys.row!]);
    const [hasLock, row, verdict, pid] = answer!.split(" ");
    // The answer may be about another row, because one transaction can call `fence` for several rows at once.
    if (row === keys.row && (hasLock !== "true" || verdict === "ended")) {
      const remedy = `${WHY_BLOCKED[verdict!]}. To free the row now, run as an administrator: ` +
        `SELECT pg_terminate_backend(${pid ?? "its pid"})`;
      waiter.onRival({ pid: pid === undefined ? undefined : Number(pid), wasEnded: verdict === "ended", remedy });
    }
    if (hasLock === "true") return;
    waiter.signal.throwIfAborted();
  }
}
