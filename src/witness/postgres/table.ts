/**
 * The calls of a witness in Postgres. They find the table, create it if there is none, and follow it when it moves.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { codeOf } from "../../base/error_code.ts";
import { type Attachment, withAttach } from "../../host/seams.ts";
import type { Witness } from "../../host/witness.ts";
import { Calls } from "../connection/calls.ts";
import type { Query } from "./client.ts";
import { Batches, type Call, type Send, sendAlone } from "./batches.ts";
import { createPlanned } from "./creation.ts";
import { explained, FALLBACK_WARNING, replicaError, rivalError, SQLSTATE, twoTablesError } from "./errors.ts";
import { type Layout, layoutOf, layoutSql } from "./layout.ts";
import { readTableOptions, type TableOptions } from "../connection/table_options.ts";
import { type Plan, planOf } from "./names.ts";
import { type Action, type Form, guardedSql } from "./statements.ts";

export { readTableOptions, TABLE_OPTIONS, type TableOptions } from "../connection/table_options.ts";

/** What a statement fails with if a table has gone, moved or lost a grant since the last look at the catalog. */
const OUTDATED: readonly unknown[] = [SQLSTATE.noTable, SQLSTATE.noSchema, SQLSTATE.noPrivilege];
/** What the creation fails with if a session that does not take the lock is faster. */
const CREATED_MEANWHILE: readonly unknown[] = ["23505", "42710", "42P06", "42P07"];
const CALL_ATTEMPTS = 8;

/** Returns the two calls of a witness, which run their statements through `query`. Throws if an option is invalid. */
export function tableWitness(query: Query, options: TableOptions = {}): Witness {
  const calls = new Calls("Postgres");
  const members = new Set<Attachment>();
  const warnOfFallback = (): void => members.forEach(({ warn }) => warn(FALLBACK_WARNING));
  const table = new Table(query, planOf(readTableOptions(options)), warnOfFallback);
  const send: Send = (form, action, values, signal) => calls.run(signal, () => table.run(form, action, values, signal));
  const batches = new Batches(send);
  // Leases depend on the voters' record, so it never waits behind the jobs.
  const run = (call: Call): Promise<string | undefined> =>
    [...members].some(({ key }) => key === call.key) ? sendAlone(send, call) : batches.run(call);
  const witness: Witness = {
    adaptiveOutage: true,
    read: (key, signal) => run({ action: "read", key, signal }),
    async swap(key, expected, next, signal) {
      const action = expected === undefined ? "insert" : "update";
      return await run({ action, key, next, expected, signal }) !== undefined;
    },
  };
  return withAttach(witness, (member) => {
    members.add(member);
    onAbort(member.signal, () => members.delete(member));
    return Promise.resolve();
  });
}

/** Whether a witness with these options has yet to create its table. This creates nothing, and needs no rights. */
export async function lacksTable(query: Query, options: TableOptions, signal: AbortSignal): Promise<boolean> {
  return (await look(query, planOf(readTableOptions(options)), signal)).tables.length === 0;
}

async function look(query: Query, plan: Plan, signal: AbortSignal): Promise<Layout> {
  const [code = ""] = await query(`SELECT ${layoutSql(plan)}`, [], signal) ?? [];
  return layoutOf(plan, code);
}

/** Remembers where the table was, so that a steady call is one statement. */
class Table {
  readonly #query: Query;
  readonly #plan: Plan;
  readonly #onFallback: () => void;
  #layout: Layout | undefined;

  /** `onFallback` is called when the table had to be created in `public`. */
  constructor(query: Query, plan: Plan, onFallback: () => void) {
    this.#onFallback = onFallback;
    this.#query = (text, values, signal) => {
      signal.throwIfAborted();
      return query(text, values, signal);
    };
    this.#plan = plan;
  }

  /** Returns the action's text. Repeats it only after an outcome that proves that it had no effect. */
  async run(form: Form, action: Action, values: string[], signal: AbortSignal): Promise<string | undefined> {
    for (let attempt = 1; attempt <= CALL_ATTEMPTS; attempt++) {
      const layout = this.#layout?.tables.length === 1 ? this.#layout : await this.#look(signal);
      if (layout.tables.length > 1) throw twoTablesError();
      try {
        if (layout.tables.length === 0) {
          // With a rival, a new table would only be in the way of the move that cures it.
          if (await this.#act(layout, form, "none", values.slice(0, 1), signal)) await this.#create(signal);
          continue;
        }
        const outcome = await this.#act(layout, form, action, values, signal);
        if (outcome !== undefined) return outcome.text;
      } catch (error) {
        if (await this.#isPassing(error, layout, signal) && attempt < CALL_ATTEMPTS) continue;
        throw await explained(error, layout.tables[0] ?? this.#plan.wanted, this.#query, signal);
      }
    }
    throw new Error(`the witness's table in Postgres has been dropped or moved ${CALL_ATTEMPTS} times during one call`);
  }

  async #look(signal: AbortSignal): Promise<Layout> {
    return this.#layout = await look(this.#query, this.#plan, signal);
  }

  /** Returns undefined if the layout has changed, and the action has therefore not run. */
  async #act(
    layout: Layout,
    form: Form,
    action: Action,
    values: string[],
    signal: AbortSignal,
  ): Promise<{ readonly text: string | undefined } | undefined> {
    const row = await this.#query(guardedSql(this.#plan, layout, form, action), values, signal);
    const [isReplica, code = "", rival, text] = row ?? [];
    if (isReplica !== "false") throw replicaError();
    if (code !== layout.code) {
      this.#layout = layoutOf(this.#plan, code);
      return undefined;
    }
    if (rival !== undefined) throw rivalError(this.#plan.wanted, layout.neighbours[Number(rival)]!, values[0]!);
    return { text };
  }

  async #create(signal: AbortSignal): Promise<void> {
    try {
      await createPlanned(this.#plan, (sql) => this.#query(sql, [], signal));
    } catch (error) {
      if (!CREATED_MEANWHILE.includes(codeOf(error))) throw error;
    }
    const { tables: [table] } = await this.#look(signal);
    if (table !== undefined && table === this.#plan.fallback) this.#onFallback();
  }

  async #isPassing(error: unknown, layout: Layout, signal: AbortSignal): Promise<boolean> {
    const code = codeOf(error);
    if (!OUTDATED.includes(code)) return code === SQLSTATE.serialization;
    const hasChanged = (await this.#look(signal)).code !== layout.code;
    // Another member may already have replaced a table that was missing.
    return hasChanged || code === SQLSTATE.noTable;
  }
}
