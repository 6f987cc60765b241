/**
 * The URLs and the driver of MySQL and MariaDB.
 *
 * @module
 */

import { codeOf } from "../../base/error_code.ts";
import { hasMethods } from "../clients.ts";
import type { StoreKind } from "../connection/kind.ts";
import { type CertificateParameters, certificateRemedy } from "../connection/tls_remedies.ts";
import { type MysqlDriver, mysqlUrlSource } from "./driver.ts";
import { mysqlConnector, readMysqlTable } from "./table.ts";
import { mysqlUrlIn } from "./url.ts";

const MYSQL_DENIAL = /^ER_(?:\w*ACCESS_DENIED\w*|BAD_DB_ERROR|NO_DB_ERROR|HOST_NOT_PRIVILEGED)$/u;
const MYSQL_CERTIFICATES: CertificateParameters = {
  authority: "ssl-ca=FILE",
  unchecked: "ssl-mode=REQUIRED alone",
  authorityOnly: "ssl-mode=VERIFY_CA",
};
/** The server's own message names only a program, which the administrator may lack, or have in the wrong version. */
const UNBLOCKING =
  "first correct the clients at this address whose logins break off, as in TLS. In SQL, unblock with " +
  "TRUNCATE TABLE performance_schema.host_cache in MySQL, or FLUSH HOSTS in MariaDB";

/** MySQL and MariaDB, through the package `mysql2`. */
export const MYSQL_KIND: StoreKind = {
  name: "mysql",
  title: "MySQL",
  prefixes: ["mysql://", "mariadb://"],
  variable: "DATABASE_URL",
  packages: ["mysql2"],
  fetched: "npm:mysql2@3",
  readUrl: mysqlUrlIn,
  readTable: readMysqlTable,
  through(driver) {
    // Test for `clearParserCache` to recognize mysql2, because the packages `mysql` and `mariadb` have `createPool`
    // too.
    if (!hasMethods(driver, "createPool", "clearParserCache")) return undefined;
    return (url, options) => mysqlConnector(mysqlUrlSource(driver as MysqlDriver, url), url.database, options);
  },
  isDenial: (error) => MYSQL_DENIAL.test(codeOf(error) ?? ""),
  hidesSecret: (name, value) => name === "ssl" && /"(?:passphrase|key|pfx)"/u.test(value),
  remedy({ scheme }, reason): string | undefined {
    if (/blocked because of many connection errors/u.test(reason)) return UNBLOCKING;
    // An empty scheme means that the application passed a client, so advice about a URL's parameters would not apply.
    return scheme === "" ? undefined : certificateRemedy(reason, MYSQL_CERTIFICATES) ?? mysqlRemedy(reason);
  },
};

function mysqlRemedy(reason: string): string | undefined {
  if (/not support secure/u.test(reason)) return "if the server has no TLS, remove the parameters for it from the URL";
  if (/allowPublicKeyRetrieval/u.test(reason)) {
    return "in the URL, set ssl-mode=VERIFY_IDENTITY, or allowPublicKeyRetrieval=true in a network that you trust";
  }
  const demandsTls = /insecure transport|SSL\/TLS|secure connection/iu.test(reason);
  return demandsTls ? "if the server demands TLS, set ssl-mode=VERIFY_IDENTITY in the URL" : undefined;
}
