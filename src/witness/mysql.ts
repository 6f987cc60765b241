/**
 * A witness in a table of MySQL or MariaDB.
 *
 * @module
 */

import type { Witness } from "../contracts/witness.ts";
import { type MysqlClient, mysqlClientSource } from "./mysql/driver.ts";
import { mysqlConnector, readMysqlTable } from "./mysql/table.ts";
import { storeWitness } from "./store_witness.ts";
import { readStoreOptions, type StoreOptions } from "./proofs/store_options.ts";
import { TABLE_OPTIONS } from "./connection/table_options.ts";

export type { MysqlClient } from "./mysql/driver.ts";

/** Where `mysql()` keeps the records. All members of a cluster need the same values. */
export interface MysqlTableOptions {
  /**
   * The table's database, spelled exactly and without quotes. It is created if it is missing.
   *
   * @default The database of the URL or the client
   */
  readonly schema?: string;
  /**
   * The table's name, spelled exactly and without quotes. It is created if it is missing.
   *
   * @default "democracy_witness"
   */
  readonly table?: string;
}

/**
 * Returns a witness that keeps each cluster's record in a row of the table `democracy_witness` in MySQL or MariaDB. It
 * creates the table if it may. Otherwise its calls fail with the statements to run. They also fail on a read-only
 * server.
 *
 * The witness opens one connection of its own, and up to four while calls overlap. They close after the last member,
 * and keep no idle process alive. With a URL, it loads the package `mysql2`. If that is not installed, `ready` rejects
 * with a `WitnessError`.
 *
 * In a URL, `ssl=true` means `ssl-mode=VERIFY_IDENTITY`, and `PREFERRED` means `REQUIRED`. An unknown parameter is
 * ignored, unless its name suggests TLS, a password or another database, as `useSSL` does. Such a URL is refused.
 * Prisma's `sslaccept=strict` checks the CA and the host name, and its `accept_invalid_certs` checks nothing.
 *
 * If the server locks an account after wrong passwords, give the witness an account of its own, because it keeps
 * retrying.
 *
 * @param client A `mysql://` or `mariadb://` URL, or a pool or connection of `mysql2` or `mysql2/promise`. A
 * `PoolCluster` is refused. A client only lends its settings, so its transactions, its queue and its listeners do not
 * affect the witness. The type allows `undefined` so that you can pass an environment variable.
 * @param options The table, the `driver`, and `proofs` and `directory`, by which members on one machine detect each
 * other's crashes.
 * @returns The value for the option `witness`.
 * @throws {TypeError | RangeError} If `client` is none of these, or the URL or an option is invalid.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { mysql } from "@polis/democracy/witness";
 *
 * function join(url: string | undefined): Democracy {
 *   return new Democracy({ cluster: "billing", witness: mysql(url) });
 * }
 * ```
 */
export function mysql(
  client: string | URL | MysqlClient | undefined,
  options: StoreOptions & MysqlTableOptions = {},
): Witness {
  const checked: StoreOptions & MysqlTableOptions = {
    ...readStoreOptions(options, TABLE_OPTIONS),
    ...readMysqlTable(options),
  };
  return storeWitness("mysql", client, checked, (own) => {
    const { url, open } = mysqlClientSource(own);
    return () => mysqlConnector(open, url.database, checked);
  }, (own) => mysqlClientSource(own).url);
}
