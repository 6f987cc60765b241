/**
 * Refuses to leave the database to the driver's default. An application that selects its database with `db(NAME)` has
 * one URL in all environments, and their members would share the records.
 *
 * @module
 */

import { onMoving } from "../../base/change_advice.ts";
import type { StoreUrl } from "../connection/store_url.ts";
import type { TableOptions } from "../connection/table_options.ts";

const DEFAULT_DATABASE = "test";
const BY_OPTION = `pass { database: "${DEFAULT_DATABASE}" } to mongodb()`;

/** Throws a TypeError if neither the URL nor the option names a database. */
export function checkUrlDatabase(
  { database, parameters }: StoreUrl,
  { schema }: TableOptions,
  isSchemaShared: boolean = false,
): void {
  // The driver also takes the database from this parameter, in any letter case.
  const hasParameter = Object.keys(parameters).some((name) => name.toLowerCase() === "dbname");
  if (database !== "" || hasParameter || schema !== undefined) return;
  // Never advise a path for the URL. The path also chooses the database against which the login is checked.
  const step = isSchemaShared
    ? `add the parameter dbName=${DEFAULT_DATABASE} to the URL`
    : `${BY_OPTION}, or --witness-schema ${DEFAULT_DATABASE}`;
  throw refusal("The URL of MongoDB names no database", step);
}

/**
 * Throws a TypeError if the application's client is on the default database, and the option `database` is not set. A
 * client does not show whether its URL or a call has named that database.
 */
export function checkClientDatabase(used: string, option: string | undefined): void {
  if (used !== DEFAULT_DATABASE || option !== undefined) return;
  throw refusal("The client of MongoDB is on the driver's default database", BY_OPTION);
}

function refusal(cause: string, step: string): TypeError {
  return new TypeError(
    `${cause}, so all environments on that server would keep their records in "${DEFAULT_DATABASE}", and skip each ` +
      `other's jobs. If this service has run before, ${step}, which keeps its records and is safe in a rolling ` +
      `deploy. Give each new or other environment its own "database". ${onMoving("the database")}`,
  );
}
