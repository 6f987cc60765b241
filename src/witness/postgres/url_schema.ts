/**
 * Warns if the connection's settings name a schema. Users separate environments that way, but the witness's table
 * ignores the setting, so those environments would form one cluster.
 *
 * @module
 */

import { ON_CHANGING } from "../../base/change_advice.ts";
import { describe } from "../../base/errors.ts";
import type { TableOptions } from "../connection/table_options.ts";
import { OWN, RELEASED } from "./names.ts";

/** In the parameter `options`, a backslash escapes a space. */
const PATH_OPTION = /(?:-c\s*|--)search[_-]path=((?:\\.|\S)*)/iu;
const SHARED_SCHEMAS = ["", "$user", "pg_catalog", "pg_temp", OWN.schema];

/** The parameters of a URL or of a client. */
export type ConnectionParameters = Readonly<Record<string, unknown>>;

/** Returns the warning for a connection with these parameters, if it needs one. */
export function schemaWarning(parameters: ConnectionParameters, options: TableOptions): string | undefined {
  if (options.schema !== undefined) return undefined;
  const paths = [parameters.schema, parameters.search_path, PATH_OPTION.exec(String(parameters.options))?.[1]];
  const schema = paths.map(firstSchemaIn).find((each) => each !== undefined && each !== RELEASED.schema);
  if (schema === undefined) return undefined;
  return `The witness ignores the schema ${describe(schema)} that its Postgres connection names. Environments that ` +
    "differ only in that schema form one cluster, and each job runs in only one of them. If you have several, give " +
    `all but one a new "cluster". ${ON_CHANGING.cluster}. To end this warning and keep the table where it is, pass ` +
    `{ schema: "${OWN.schema}" } to postgres(), or --witness-schema ${OWN.schema}`;
}

/** Returns the parameters of a pool of `pg`, or of an instance of `postgres`. */
export function parametersOfClient(client: object): ConnectionParameters {
  const { options, connection, connectionString } = Object(Reflect.get(client, "options"));
  const [, query] = /\?(.*)/u.exec(String(connectionString)) ?? [];
  return { options, ...connection, ...Object.fromEntries(new URLSearchParams(query)) };
}

function firstSchemaIn(path: unknown): string | undefined {
  return String(path ?? "").replaceAll(/["'\\]/gu, "").split(",").map((each) => each.trim())
    .find((each) => !SHARED_SCHEMAS.includes(each));
}
