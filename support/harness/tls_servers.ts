/**
 * Servers that demand TLS. Their self-signed certificate `server.crt` names 127.0.0.1.
 *
 * @module
 */

import { mustRun } from "../base/process.ts";
import { type Server, startPostgres, startRedis } from "./servers.ts";

/** Writes NAME.crt, which is self-signed, and NAME.key. */
async function certify(folder: string, name: string): Promise<void> {
  const key = "-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes";
  const subject = `-subj /CN=${name} -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE`;
  await mustRun("openssl", `req -x509 ${key} ${subject} -keyout ${name}.key -out ${name}.crt`.split(" "), {
    cwd: folder,
  });
}

/** The files are in its folder. Its database `template1` demands the client certificate `other.crt`. */
export async function startTlsPostgres(): Promise<Server> {
  const server = await startPostgres({ settings: { fsync: "off" } });
  const { folder } = server;
  await server.stop();
  for (const name of ["server", "other"]) await certify(folder, name);
  const { uid, gid } = await Deno.stat(folder);
  await Deno.chown(`${folder}/server.key`, uid, gid);
  await Deno.writeTextFile(`${folder}/postgresql.auto.conf`, "ssl = on\nssl_ca_file = 'other.crt'\n");
  const rules = "hostssl template1 all samenet trust clientcert=verify-ca\nhostssl all all samenet trust\n";
  await Deno.writeTextFile(`${folder}/pg_hba.conf`, rules);
  await server.start();
  return server;
}

/** Takes TLS on `port`, and writes the files to `folder`. */
export async function startTlsRedis(folder: string, port: number): Promise<Server> {
  await certify(folder, "server");
  const files = { "tls-cert-file": `${folder}/server.crt`, "tls-key-file": `${folder}/server.key` };
  return await startRedis({ settings: { ...files, "tls-port": `${port}`, "tls-auth-clients": "no" } });
}
