/**
 * The witness of `postgres(client)`. It stays in the application's pool while that has room, so that a program at the
 * server's connection limit loses no connection to it.
 *
 * @module
 */

import { type Attachment, attachOf, withAttach } from "../../host/seams.ts";
import type { Witness } from "../../host/witness.ts";
import { hasMethods } from "../clients.ts";
import { type PostgresClient, type Query, queryThrough } from "./client.ts";
import { postgresStore } from "./store.ts";
import type { StoreOptions } from "../proofs/store_options.ts";
import type { TableOptions } from "../connection/table_options.ts";
import { isFull, isPgPool, type PgPool, pgSpare } from "./pg_pool.ts";
import { isPostgresJsPool, type PostgresJsPool, postgresJsSpares, unlessQueued } from "./postgres_js_pool.ts";
import { type OpenSpare, Spare, starvationWarning } from "./spare.ts";

/** Where statements go, and what a member must know of that. */
interface Route {
  readonly query: Query;
  attach(attachment: Attachment): void | Promise<void>;
}

/** Returns a witness without proofs, or throws a TypeError. The options are validated. */
export function poolWitness(client: PostgresClient, options: StoreOptions & TableOptions): Witness {
  const route = routeOf(client, options);
  const { witness } = postgresStore(route.query, options);
  const attach = attachOf(witness);
  return withAttach(witness, async (attachment) => {
    await route.attach(attachment);
    await attach?.(attachment);
  });
}

function routeOf(client: PostgresClient, { driver }: StoreOptions): Route {
  const shared = queryThrough(client);
  if (isPgPool(client)) return pgRoute(client, shared);
  if (isPostgresJsPool(client)) return postgresJsRoute(client, shared, driver);
  const why = hasMethods(client, "escapeLiteral") ? "it was given a single Client" : "it cannot copy this kind of pool";
  return { query: shared, attach: ({ warn }) => warn(starvationWarning(why)) };
}

function pgRoute(pool: PgPool, shared: Query): Route {
  const spare = new Spare(shared);
  return {
    query: (...statement) => isFull(pool) ? spare.query(() => pgSpare(pool), ...statement) : shared(...statement),
    attach: (attachment) => spare.join(attachment),
  };
}

function postgresJsRoute(sql: PostgresJsPool, shared: Query, driver: unknown): Route {
  const spare = new Spare(shared);
  let spares: Promise<OpenSpare | undefined> | undefined;
  const load = (): Promise<OpenSpare | undefined> => spares ??= postgresJsSpares(sql, driver);
  const guarded = unlessQueued(shared, async (...statement) => spare.query(await load() as OpenSpare, ...statement));
  return {
    query: async (...statement) => await load() === undefined ? shared(...statement) : guarded(...statement),
    async attach(attachment): Promise<void> {
      spare.join(attachment);
      if (await load() !== undefined) return;
      attachment.warn(
        starvationWarning('it cannot load this version of "postgres", which the option "driver" can give'),
      );
    },
  };
}
