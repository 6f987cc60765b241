/**
 * Throw-away servers of MariaDB and MySQL. Each has the database `app`, and the login `root` without a password.
 *
 * @module
 */

import { mustRun } from "../base/process.ts";
import { createData, launch, type Server, type ServerOptions, type Site, unprivileged } from "./servers.ts";

/** The library that makes MariaDB a node of Galera. */
export const GALERA_LIBRARY = "/usr/lib/galera/libgalera_smm.so";

/** Returns why Galera's library cannot be used, or undefined if it can. */
export function missingGalera(library: string = GALERA_LIBRARY): Promise<string | undefined> {
  return Deno.stat(library).then(() => undefined, () => `${library} is missing; it is in Debian's package galera-4`);
}

const SMALL = ["--innodb-buffer-pool-size=16M", "--performance-schema=OFF"];

function flagsOf({ host, port, folder }: Site, { settings = {} }: ServerOptions): string[] {
  const own = { "bind-address": host, port, socket: `${folder}/mysql.sock`, tmpdir: folder };
  return Object.entries({ ...own, ...settings }).map(([name, value]) => `--${name}=${value}`);
}

/** Starts MariaDB. Its socket is `mysql.sock` in its folder. */
export function startMariadb(options: ServerOptions = {}): Promise<Server> {
  return launch(options, async (site) => {
    const { host, port, folder } = site;
    const base = (at: string) => ["--no-defaults", `--datadir=${at}/data`, ...SMALL, "--innodb-log-file-size=8M"];
    const flags = ["--auth-root-authentication-method=normal", "--skip-test-db"];
    await createData(folder, "mariadbd", (at) => ["mariadb-install-db", ...base(at), ...flags, `--tmpdir=${at}`]);
    // A folder is a database.
    const [mkdir = "", ...path] = unprivileged("mkdir", `${folder}/data/app`);
    await mustRun(mkdir, path, { cwd: folder });
    return {
      url: `mariadb://root@${host}:${port}/app`,
      command: unprivileged("mariadbd", ...base(folder), ...flagsOf(site, options)),
      ready: options.settings?.["wsrep-on"] === undefined ? /ready for connections/u : /Synchronized with group/u,
      crash: "SIGKILL",
    };
  });
}

/** Starts MySQL. Its socket is `mysql.sock` in its folder. */
export function startMysql(options: ServerOptions = {}): Promise<Server> {
  return launch(options, async (site) => {
    const { host, port, folder } = site;
    const base = (at: string) => ["--no-defaults", `--datadir=${at}/data`, ...SMALL, "--innodb-redo-log-capacity=8M"];
    await Deno.writeTextFile(`${folder}/init.sql`, "CREATE DATABASE app;\n", { mode: 0o644 });
    const flags = (at: string) => ["--initialize-insecure", `--init-file=${at}/init.sql`, `--tmpdir=${at}`];
    await createData(folder, "mysqld", (at) => ["mysqld", ...base(at), ...flags(at)]);
    // The file holds the server's UUID. Replication refuses two servers with the same one, so each makes its own.
    await Deno.remove(`${folder}/data/auto.cnf`);
    return {
      url: `mysql://root@${host}:${port}/app`,
      command: unprivileged("mysqld", ...base(folder), "--mysqlx=OFF", ...flagsOf(site, options)),
      ready: /ready for connections/u,
      crash: "SIGKILL",
    };
  });
}

/** Starts a MariaDB that demands TLS. Writes its self-signed `server.crt` for `name` to `folder`. */
export async function startTlsMariadb(folder: string, name = "IP:127.0.0.1"): Promise<Server> {
  const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=server -keyout server.key -out server.crt " +
    `-addext subjectAltName=${name} -addext basicConstraints=CA:FALSE`;
  await mustRun("openssl", request.split(" "), { cwd: folder });
  for (const path of [folder, `${folder}/server.key`]) await Deno.chmod(path, 0o755);
  const files = { "ssl-cert": `${folder}/server.crt`, "ssl-key": `${folder}/server.key` };
  return await startMariadb({ settings: { ...files, "require-secure-transport": "ON" } });
}
