/**
 * Broken handshakes on the real servers. These never block 127.0.0.1, so the clients connect from 127.0.0.2. A server
 * looks up the name of that address, and gets a hosts file of its own so that it asks no name server.
 */

import { assert, assertEquals, assertMatch, assertRejects, assertStringIncludes } from "@std/assert";
import { connect } from "node:net";
import { mustRun, ROOT } from "../../support/base/process.ts";
import { mysql } from "../../src/witness/mysql.ts";
import { mysqlClientSource } from "../../src/witness/mysql/driver.ts";
import { pausingAfterBrokenHandshakes } from "../../src/witness/mysql/handshakes.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { startMariadb, startMysql } from "../../support/harness/mysql_servers.ts";
import { reasonAgainst } from "../../support/harness/netns/ability.ts";
import { callbacks } from "./mysql_clients.ts";
import { openSql } from "./mysql_traps.ts";
import { eventually, NEVER, serverTest } from "./support.ts";

const UNCHECKED = { rejectUnauthorized: false };
const MAX_CONNECT_ERRORS = 10;
const SERVERS = {
  MySQL: { start: startMysql, setUp: "CREATE USER odd IDENTIFIED BY 'uncached'" },
  MariaDB: {
    start: startMariadb,
    setUp: "INSTALL SONAME 'auth_ed25519'; CREATE USER odd IDENTIFIED VIA ed25519 USING PASSWORD('other'); " +
      "CREATE USER limited IDENTIFIED BY 'other'; SET GLOBAL max_password_errors = 30",
  },
};
const manual = await Deno.readTextFile(`${ROOT}/docs/setups/mysql.md`);
const lack = await reasonAgainst();

/** Writes the server's hosts file and two self-signed certificates, and returns the options that start it with them. */
async function prepare(cwd) {
  for (const name of ["right", "other"]) {
    const request = `req -x509 -newkey rsa:2048 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.crt ` +
      "-addext basicConstraints=CA:FALSE";
    await mustRun("openssl", request.split(" "), { cwd });
  }
  await Deno.writeTextFile(`${cwd}/hosts`, "127.0.0.1 localhost\n127.0.0.2 web.test\n");
  await mustRun("chmod", ["-R", "a+rX", cwd]);
  return {
    enter: ["unshare", "--mount", "sh", "-ec", 'mount --bind "$0" /etc/hosts; exec "$@"', `${cwd}/hosts`],
    settings: {
      "max-connect-errors": `${MAX_CONNECT_ERRORS}`,
      "ssl-ca": `${cwd}/right.crt`,
      "ssl-cert": `${cwd}/right.crt`,
      "ssl-key": `${cwd}/right.key`,
    },
  };
}

/** Resolves with "works", or with the error's code. */
async function outcomeOf(open) {
  const closing = new AbortController();
  const opening = open({ closed: closing.signal, onLost() {}, warn() {} });
  return await opening.then(() => "works", ({ code }) => code).finally(() => closing.abort());
}

for (const [title, { start, setUp }] of Object.entries(SERVERS)) {
  await serverTest([title.toLowerCase()], `mysql: a wrong setting gets no address blocked by ${title}`, async (t) => {
    using folder = temporaryFolder();
    await using server = await start(await prepare(folder.cwd));
    await using sql = await openSql(server.url);
    await sql(`CREATE USER shop IDENTIFIED BY 'right'; GRANT ALL ON app.* TO shop; ${setUp}`);
    const { host, port } = server;
    const stream = () => connect({ host, port, localAddress: "127.0.0.2" });
    const login = { host, port, stream, user: "shop", password: "right", database: "app", ssl: UNCHECKED };
    const poolWith = (options) => callbacks.createPool({ ...login, ...options });
    const openWith = (options) => mysqlClientSource(poolWith(options)).open;
    const application = () => outcomeOf(openWith({}));
    const file = (name) => Deno.readTextFileSync(`${folder.cwd}/${name}`);
    const unblocking = new RegExp(`^\\| ${title} +\\| \`(.*)\``, "mu").exec(manual)[1];
    const faults = {
      "a wrong CA": { ssl: { ca: file("other.crt") } },
      "a wrong host name": { ssl: { ca: file("right.crt"), verifyIdentity: true } },
      "a wrong client certificate": { ssl: { ...UNCHECKED, cert: file("other.crt"), key: file("other.key") } },
      "a key of another certificate": { ssl: { ...UNCHECKED, cert: file("right.crt"), key: file("other.key") } },
      "a login method that the driver refuses or lacks": { user: "odd", ssl: undefined },
      ...title === "MariaDB" ? { "a blocked account": { user: "limited", password: "wrong" } } : {},
    };
    for (const [name, options] of Object.entries(faults)) {
      await t.step(name, async () => {
        await sql(unblocking);
        let now = 0;
        const unpaused = openWith(options);
        const paused = pausingAfterBrokenHandshakes(unpaused, { now: () => now });
        for (; now < 10_000; now += 100) assert(await outcomeOf(paused) !== "works");
        assertEquals(await application(), "works");
        // Without the pause, the same fault locks the application out.
        await eventually(async () => assertEquals(await outcomeOf(unpaused), "ER_HOST_IS_BLOCKED"));
        assertEquals(await application(), "ER_HOST_IS_BLOCKED");
      });
    }
    await t.step("the error names the manual's statement, which lifts the block", async () => {
      const witness = mysql(poolWith({}), { proofs: false });
      const { message } = await assertRejects(() => witness.read("k", NEVER), Error, "is blocked");
      assertStringIncludes(message, `${unblocking} in ${title}`);
      await sql(unblocking);
      assertEquals(await application(), "works");
    });
    await t.step("a wrong password needs no pause", async () => {
      const open = pausingAfterBrokenHandshakes(openWith({ password: "wrong" }), { now: () => 0 });
      for (let count = 0; count < 2 * MAX_CONNECT_ERRORS; count++) assertMatch(await outcomeOf(open), /ACCESS_DENIED/u);
      await sql("ALTER USER shop IDENTIFIED BY 'wrong'");
      assertEquals(await outcomeOf(open), "works");
    });
  }, lack);
}
