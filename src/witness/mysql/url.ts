/**
 * Reads the URLs of MySQL, as its own client, `mysql2`, Prisma and hosted services spell them.
 *
 * @module
 */

import { serverUrlIn, type StoreUrl, type UrlForm } from "../connection/store_url.ts";
import { filesOf } from "../connection/tls.ts";

/**
 * What each value of `ssl-mode` checks, including the spellings of libpq and of MariaDB's connectors. "plain" is no
 * TLS, and "given" checks the authority only if the URL gives its certificate.
 */
const MYSQL_TLS_MODES: readonly (readonly [RegExp, "plain" | "nothing" | "given" | "authority" | "host"])[] = [
  [/^(?:disabled?|false|0)$/iu, "plain"],
  [/^(?:no-verify|trust|accept_invalid_certs)$/iu, "nothing"],
  [/^(?:prefer(?:red)?|required?)$/iu, "given"],
  [/^verify[-_]ca$/iu, "authority"],
  [/^(?:verify[-_](?:identity|full)|strict|true|1)$/iu, "host"],
];

const MYSQL_SPELLINGS: Readonly<Record<string, string>> = {
  "ssl-mode": "sslmode",
  ssl_mode: "sslmode",
  sslMode: "sslmode",
  "ssl-ca": "sslrootcert",
  ssl_ca: "sslrootcert",
  sslca: "sslrootcert",
  "ssl-cert": "sslcert",
  "ssl-key": "sslkey",
  socket: "host",
  socketPath: "host",
};

const MYSQL_URL: UrlForm = {
  kind: "mysql",
  path: "DATABASE",
  parameters:
    /^(?:ssl(?:mode|accept|rootcert|cert|key)?|host|database|allowPublicKeyRetrieval|enableCleartextPlugin)$/u,
  only: "user, password, database, socket, ssl, ssl-mode, ssl-ca, ssl-cert, ssl-key, sslaccept, sslpassword, " +
    "allowPublicKeyRetrieval, enableCleartextPlugin and the usual ones for pools and results",
  ignoresHarmless: true,
  withAt: /^(?:ssl\w*|connectAttributes)$/u,
  fault({ parameters }): string | undefined {
    const { ssl, sslmode, sslaccept, sslrootcert, sslcert, sslkey } = parameters;
    if ([sslmode, sslaccept].some((mode) => mode !== undefined && checkOfMode(mode) === undefined)) {
      return "its ssl-mode is not DISABLED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY, or its sslaccept is not strict or " +
        "accept_invalid_certs";
    }
    const checksHost = [sslmode, sslaccept].some((mode) => checkOfMode(mode ?? "") === "host");
    // mysql2 cannot combine a named TLS profile with other TLS options.
    if (typeof driverTlsIn(ssl ?? "") === "string" && (checksHost || (sslrootcert ?? sslcert ?? sslkey))) {
      return 'its ssl "Amazon RDS" can neither check the host nor use a file; put ssl-ca=FILE in its place';
    }
    const isKnown = ssl === undefined || checkOfMode(ssl) !== undefined || driverTlsIn(ssl) !== undefined;
    return isKnown ? undefined : 'its ssl is not true, false, "Amazon RDS" or a JSON object';
  },
};

/** Parses a `mysql://` or `mariadb://` URL. The parameter `host` of the result may be the path of a socket. */
export function mysqlUrlIn(text: string, label: string): StoreUrl {
  const respell = (query: string): string =>
    query.replace(
      /(?<=[?&])[\w-]+(?==)/gu,
      (name) => Object.hasOwn(MYSQL_SPELLINGS, name) ? MYSQL_SPELLINGS[name]! : name,
    )
      // Prisma allows parentheses around a socket.
      .replace(/(?<=[?&]host=)\(([^&]*)\)/u, "$1");
  return serverUrlIn(text.replace(/\?.*/su, respell), label, MYSQL_URL);
}

/** Returns the driver's option `ssl`. Where parameters disagree, the one that checks most counts. */
export function mysqlTls({ parameters }: StoreUrl): object | string | undefined {
  const { ssl, sslmode, sslaccept, sslrootcert } = parameters;
  const checks = [ssl, sslmode, sslaccept].map((mode) => checkOfMode(mode ?? ""));
  const own = driverTlsIn(ssl ?? "");
  if (typeof own === "string") return own;
  if (own === undefined && checks.includes("plain") && checks.every((check) => (check ?? "plain") === "plain")) return;
  const given = { ...own, ...filesOf(parameters) };
  if (checks.includes("host") || sslrootcert === "system") {
    return { ...given, rejectUnauthorized: true, verifyIdentity: true };
  }
  if (checks.includes("authority")) return { ...given, rejectUnauthorized: true };
  if (own !== undefined) return given;
  if (checks.includes("nothing")) return { ...given, rejectUnauthorized: false };
  if (checks.includes("given")) return { ...given, rejectUnauthorized: given.ca !== undefined };
  return Object.keys(given).length === 0 ? undefined : given;
}

/** Like {@linkcode mysqlTls}, but throws if the driver would skip the check of the host. */
export function mysqlTlsFor(driver: object, url: StoreUrl): object | string | undefined {
  const tls = mysqlTls(url);
  // mysql2 does not export its version, so version 2 is recognized by its exports. `mysql2/promise` of version 2 needs
  // no test here, because it is not accepted as a driver.
  const isVersion2 = "createServer" in driver && !("ConnectionConfig" in driver);
  if (!isVersion2 || !Object(tls).verifyIdentity) return tls;
  throw new Error(
    "mysql2 2 cannot check the server's name, as the URL asks; install mysql2 3, or set only ssl-mode=VERIFY_CA",
  );
}

function checkOfMode(mode: string): typeof MYSQL_TLS_MODES[number][1] | undefined {
  return MYSQL_TLS_MODES.find(([pattern]) => pattern.test(mode))?.[1];
}

/** Parses the parameter `ssl` as mysql2 does: the name of its only TLS profile, or TLS options as JSON. */
function driverTlsIn(ssl: string): object | string | undefined {
  if (/^"?Amazon[ +]RDS"?$/u.test(ssl)) return "Amazon RDS";
  try {
    return ssl.startsWith("{") ? JSON.parse(ssl) : undefined;
  } catch {
    return undefined;
  }
}
