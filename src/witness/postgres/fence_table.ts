/**
 * The name and the columns of the fence's table, which both the fence and the witness create.
 *
 * @module
 */

import { OWN, type TableName } from "./names.ts";

export const FENCE_NAME: TableName = { schema: OWN.schema, table: "democracy_fence" };
export const FENCE_TABLE = `${FENCE_NAME.schema}.${FENCE_NAME.table}`;
export const FENCE_COLUMNS = "(cluster text, election text, token bigint NOT NULL, member text NOT NULL, " +
  "claim bigint NOT NULL, tx bigint NOT NULL, progress text NOT NULL, PRIMARY KEY (cluster, election))";
