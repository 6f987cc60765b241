/** The installed package reaches MariaDB from Node, over TLS. */

import { assertStringIncludes } from "@std/assert";
import { startTlsMariadb } from "../../../support/harness/mysql_servers.ts";
import { missingServer } from "../../../support/harness/servers.ts";
import { Project } from "./project.ts";

/** Swaps without closing anything, so it ends only if idle connections let it. */
const SWAP = `
import { mysql } from "@polis/democracy/witness";
const [url] = process.argv.slice(2);
console.log(await mysql(url, { proofs: false }).swap("job", undefined, "ran", new AbortController().signal));`;

const why = await missingServer("mariadb");
const ignore = why !== undefined;
const title = `mysql() checks an address by TLS in Node, and lets the process end${ignore ? ` (skipped: ${why})` : ""}`;

Deno.test(title, { ignore, sanitizeOps: false, sanitizeResources: false }, async () => {
  await using project = new Project();
  await project.install(["mysql2"]);
  project.write("swap.mjs", SWAP);
  await using server = await startTlsMariadb(project.folder);
  assertStringIncludes(await project.node("swap.mjs", `${server.url}?sslaccept=strict&sslcert=server.crt`), "true");
});
