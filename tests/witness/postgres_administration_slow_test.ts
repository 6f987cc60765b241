/** The tables beside default privileges, backups, publications, schemas in URLs, and encodings. */

import { assert, assertEquals, assertRejects } from "@std/assert";
import { startPostgres } from "../../support/harness/servers.ts";
import { Democracy } from "../../mod.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { postgres } from "../../src/witness/postgres.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import {
  administer,
  asRole,
  ending,
  LIBRARIES,
  openClient,
  openPool,
  pg,
  postgresJs,
  watching,
} from "./postgres_clients.ts";
import { attach, eventually, NEVER, serverTest } from "./support.ts";

const [WITNESS, FENCE] = ["_democracy.democracy_witness", "_democracy.democracy_fence"];
const BOTH = `${WITNESS}, ${FENCE}`;
const MIGRATION = await docBlock("sql", "CREATE SCHEMA IF NOT EXISTS _democracy");
const MISSING_GRANTS = await docBlock("sql", "SELECT format('GRANT USAGE");
const ROLES = `CREATE USER backup; CREATE ROLE "Service"; CREATE USER app IN ROLE "Service";
  CREATE USER rotated IN ROLE "Service"; CREATE USER modest; GRANT CREATE ON DATABASE postgres TO app`;
const DEFAULTS = ['USAGE ON SCHEMAS TO backup, "Service"', "SELECT ON TABLES TO backup", 'ALL ON TABLES TO "Service"']
  .map((each) => `ALTER DEFAULT PRIVILEGES FOR ROLE app GRANT ${each};`).join("");

/** Writes a record as that role, and returns the warnings. */
async function start(url, role, options = {}) {
  await using pool = openPool(asRole(url, role));
  return await warningsOf(pool, options);
}

async function warningsOf(client, options = {}) {
  const witness = postgres(client, { ...options, proofs: false });
  const warnings = await attach(witness);
  assert(await witness.swap(crypto.randomUUID(), undefined, "v", NEVER));
  return warnings;
}

const remedyIn = (message, role?) => message.split("administrator: ")[1].replaceAll("ROLE", role);
const namesIn = (warnings) => warnings.map((each) => /\((.*?)\)/u.exec(each)?.[1]);
/** Needs the same rights as pg_dump. */
const backUp = (url, tables = BOTH) => administer(asRole(url, "backup"), `BEGIN; LOCK ${tables} IN ACCESS SHARE MODE`);

const CASES = {
  async "in our schemas, backups and rotated logins work, and writers are named once"(url) {
    await administer(url, DEFAULTS);
    for (const [options, tables] of [[{}, BOTH], [{ schema: "shop" }, "shop.democracy_witness"]]) {
      const warnings = await start(url, "app", options);
      assertEquals([namesIn(warnings), await start(url, "rotated", options)], [['"Service"'], []]);
      await administer(url, remedyIn(warnings[0], '"Service"'));
      await assertRejects(() => start(url, "rotated", options), Error, "may not use");
      await backUp(url, tables);
    }
  },

  async "a backup whose default privileges miss our schema is named, also by the manual's query"(url) {
    for (const scope of ["FOR ROLE app IN SCHEMA public", "FOR ROLE app"]) {
      await administer(url, `ALTER DEFAULT PRIVILEGES ${scope} GRANT SELECT ON TABLES TO backup`);
      await administer(url, "DROP SCHEMA IF EXISTS _democracy CASCADE");
      const warnings = await start(url, "app");
      assertEquals([namesIn(warnings), (await administer(url, MISSING_GRANTS)).length], [["backup"], 2]);
      await administer(url, remedyIn(warnings[0], "backup"));
      await backUp(url);
    }
  },

  async "the fence's table is left to another role that may create it"(url) {
    for (const roles of ["app, modest", "PUBLIC"]) {
      await administer(url, `CREATE SCHEMA _democracy; GRANT ALL ON SCHEMA _democracy TO ${roles}`);
      await start(url, "app");
      assertEquals(await administer(url, `SELECT to_regclass('${FENCE}')`), [null]);
      await administer(url, "DROP SCHEMA _democracy CASCADE");
    }
  },

  async "readers are named only if the record has a key"(url) {
    await administer(url, DEFAULTS);
    for (const [secret, readers] of [[crypto.randomUUID(), []], [undefined, ['"Service", backup']]]) {
      await administer(url, "DROP SCHEMA IF EXISTS _democracy CASCADE");
      const lines = [];
      const warn = (...values) => lines.push(...values.filter((each) => String(each).includes("cluster's key")));
      const logger = { debug() {}, info() {}, warn, error: warn };
      const witness = postgres(asRole(url, "app"), { proofs: false, driver: pg });
      await using member = new Democracy({ cluster: "billing", source: "127.0.0.1:0", secret, witness, logger });
      await member.lead(() => {});
      assertEquals(namesIn(lines), readers);
    }
  },

  async "in another schema, the revoked roles are named with the GRANT"(url) {
    await administer(asRole(url, "app"), `${DEFAULTS} CREATE SCHEMA shop`);
    const warnings = await start(url, "app", { schema: "shop" });
    assertEquals(namesIn(warnings), ['"Service", backup']);
    await assertRejects(() => backUp(url, "shop.democracy_witness"), Error, "permission denied");
    await administer(url, remedyIn(warnings[0], "backup"));
    await backUp(url, "shop.democracy_witness");
    assertEquals(await administer(url, "SELECT to_regnamespace('_democracy')"), [null]);
  },

  async "existing tables keep their rights, and the manual's query restores the defaults"(url) {
    await administer(asRole(url, "app"), DEFAULTS + MIGRATION);
    assertEquals(await administer(url, MISSING_GRANTS), []);
    for (const each of [BOTH, "SCHEMA _democracy"]) {
      await administer(url, `REVOKE ALL ON ${each} FROM backup, "Service"`);
    }
    assertEquals(await start(url, "app"), []);
    await assertRejects(() => backUp(url), Error, "permission denied");
    await administer(url, (await administer(url, MISSING_GRANTS)).join(""));
    await backUp(url);
    assertEquals([await start(url, "rotated"), await administer(url, MISSING_GRANTS)], [[], []]);
  },

  async "the manual's migration is what a role without rights is told"(url) {
    const { message } = await assertRejects(() => start(url, "modest", { schema: "_democracy" }), Error);
    const dense = (sql) => sql.replaceAll(/\s/gu, "");
    assertEquals(dense(remedyIn(message)), dense(MIGRATION.replaceAll("TO app", "TO modest")));
  },

  async "the witness starts although it cannot create the fence's table"(url) {
    await using migration = await openClient(asRole(url, "app"));
    await migration.query("CREATE SCHEMA _democracy");
    await migration.query(`BEGIN; CREATE TABLE ${FENCE} ()`);
    assertEquals(await start(url, "app"), []);
    await migration.query(`COMMIT; DROP TABLE ${WITNESS}`);
    assertEquals(await start(url, "app"), []);
  },

  async "a schema in a URL or a client needs the option, whose advised value moves nothing"(url) {
    await start(url, "app");
    await using byUrl = openPool(`${url}?schema=preview`);
    await using byOption = openPool(url, { options: "-c search_path=preview" });
    await using sql = ending(postgresJs(`${url}?search_path=preview`));
    const urls = ["schema=preview", "options=-c%20search_path%3Dpreview"].map((query) => `${url}?${query}`);
    for (const [client, driver] of [[byUrl], [byOption], [sql, postgresJs], [urls[0], postgresJs], [urls[1], pg]]) {
      await assertRejects(() => warningsOf(client, { driver }), TypeError, 'names the schema "preview"');
      assertEquals(await warningsOf(client, { driver, schema: "_democracy" }), []);
    }
    assertEquals(await administer(url, `SELECT count(*)::int FROM ${WITNESS}`), [6]);
  },

  async "any encoding holds any text, beside the rows of earlier releases"(first) {
    const stored = {
      LATIN1: "é{U+0141}{U+20AC}{U+9078}{U+1F5F3}",
      WIN1252: "é{U+0141}€{U+9078}{U+1F5F3}",
      EUC_JP: "éŁ{U+20AC}選{U+1F5F3}",
      SQL_ASCII: "éŁ€選🗳",
      UTF8: "éŁ€選🗳",
    };
    await Promise.all(
      Object.entries(stored).map(async ([encoding, escaped], index) => {
        await administer(first, `CREATE DATABASE "${encoding}" ENCODING '${encoding}' TEMPLATE template0`);
        const [url, text] = [new URL(encoding, first).href, stored.UTF8];
        let statements = 0;
        await using client = await LIBRARIES[index % LIBRARIES.length](url);
        await using pool = watching(openPool(url), (sql) => sql.includes("pg_stat_activity") || statements++);
        const [witness, second] = [client, pool].map((each) => postgres(each, { proofs: false }));
        assert(await witness.swap(text, undefined, text, NEVER));
        assertEquals(await administer(url, `TABLE ${WITNESS}`), [escaped, escaped]);
        const plain = "{U+00E9}{U+0022}{U+00141}{U+110000}";
        await administer(url, `INSERT INTO ${WITNESS} VALUES ('é', '${escaped}${plain}')`);
        assertEquals(await second.read("é", NEVER), text + plain);
        statements = 0;
        assert(await second.swap("é", text + plain, "", NEVER));
        assertEquals([await second.read(text, NEVER), statements], [text, 2]);
        await checkWitness(witness, { second });
      }),
    );
  },

  async "a publication is named, with statements that let its subscriber go on"(url) {
    const copy = new URL("copy", url).href;
    await administer(url, "CREATE DATABASE copy");
    for (const each of [url, copy]) await administer(each, "CREATE TABLE orders (id int)");
    await administer(url, "CREATE PUBLICATION everything FOR ALL TABLES; CREATE PUBLICATION few FOR TABLE orders");
    await administer(url, "SELECT pg_create_logical_replication_slot('reports', 'pgoutput')");
    const options = "create_slot = false, copy_data = false";
    await administer(copy, `CREATE SUBSCRIPTION reports CONNECTION '${url}' PUBLICATION everything WITH (${options})`);
    const warnings = await start(url, "app");
    assertEquals(namesIn(warnings), ["everything"]);
    await administer(url, `INSERT INTO ${FENCE} VALUES ('', '', 1, '', 1, 1, ''); INSERT INTO orders VALUES (1)`);
    await administer(copy, remedyIn(warnings[0]));
    await eventually(async () => assertEquals(await administer(copy, "TABLE orders"), [1]));
  },
};

await serverTest(["postgres"], "administering Postgres", async ({ step }) => {
  const settings = { fsync: "off", wal_level: "logical", wal_retrieve_retry_interval: "50ms" };
  await using server = await startPostgres({ settings });
  await administer(server.url, ROLES);
  for (const [name, check] of Object.entries(CASES)) {
    await step(name, () => check(server.url));
    await administer(
      server.url,
      "DROP OWNED BY app CASCADE; DROP OWNED BY backup; GRANT CREATE ON DATABASE postgres TO app",
    );
  }
});
