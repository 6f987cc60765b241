import { assert, assertMatch } from "@std/assert";
import { capture, NPM_IMPORTS } from "../../support/base/process.ts";
import { DURABLE_REDIS, startPostgres, startRedis } from "../../support/harness/servers.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { postgres } from "../../src/witness/postgres.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { tested } from "../../support/base/versions.ts";
import { openPool } from "./postgres_clients.ts";
import { serverTest } from "./support.ts";

/** Runs an example, which must lead and then end by itself. It stays on loopback, out of the home, and is impatient. */
async function assertLeads(example: string, env: Record<string, string>): Promise<void> {
  const program = example.replace('"pg"', '"npm:pg@8"')
    .replace('cluster: "billing"', 'source: "127.0.0.1:0", patient: false, $&')
    .replace("postgres(pool", "$&, { proofs: false }")
    .replace(/postgres\(process.env.DATABASE_URL(?=\))/u, '$&, { proofs: false, driver: await import("npm:pg@8") }')
    .replace("redis(process.env.REDIS_URL", '$&, { proofs: false, driver: await import("npm:ioredis@6") }');
  const { ok, stdout, stderr } = await capture(Deno.execPath(), ["eval", "--quiet", NPM_IMPORTS, program], {
    env,
    timeout: 60_000,
  });
  assert(ok, stderr);
  assertMatch(stdout, /Leading under token \d+/u);
}

await serverTest(
  ["postgres"],
  "docs/setups/postgres.md: the statements suffice, and the Postgres programs lead",
  async () => {
    await using server = await startPostgres({ settings: { fsync: "off" } });
    const url = server.url.replace("postgres@", "app@");
    await using administrator = openPool(server.url);
    await administrator.query(
      `CREATE ROLE app LOGIN; ${await docBlock("sql", "CREATE SCHEMA IF NOT EXISTS _democracy")}`,
    );
    await using pool = openPool(url);
    await checkWitness(postgres(pool));
    const byUrl = await docBlock("js", 'import { Democracy } from "@polis/democracy";\nimport { postgres }');
    const byPool = await docBlock("js", 'import pg from "pg";\nimport { Democracy }');
    const bundled =
      (await docBlock("js", 'import driver from "pg";')).replace("{ driver }", "{ driver, proofs: false }") +
      byUrl.replace(/import \{ postgres \}.*/u, "").replace(/witness: postgres\(.*?\)/u, "witness");
    for (const example of [byUrl, byPool, bundled]) await assertLeads(example, { DATABASE_URL: url });
  },
);

await serverTest(
  ["postgres"],
  "docs/setups/postgres.md: Knex's settings log in, whatever characters they have",
  async () => {
    const rules = ["host all postgres samenet trust", "host all all samenet scram-sha-256"];
    await using server = await startPostgres({ rules, settings: { fsync: "off" } });
    const [user, password] = ["app@shop", `p/a?s#s&w%41o:r@d +=!'"()*[]\\ł%`];
    await using administrator = openPool(server.url);
    await administrator.query(`CREATE ROLE "${user}" SUPERUSER LOGIN PASSWORD $text$${password}$text$`);
    const { hostname: host, port } = new URL(server.url);
    const connection = { host, port: Number(port), user, password, database: "postgres" };
    const knexfile = `const config = ${JSON.stringify({ client: "pg", connection })};`;
    const settings = (await docBlock("js", 'import { postgres } from "@polis/democracy/witness";\nimport config'))
      .replace(/import config .*/u, () => knexfile);
    const program = (await docBlock("js", 'import { Democracy } from "@polis/democracy";\nimport { postgres }'))
      .replace(/import \{ postgres \}.*/u, "").replace(/witness: postgres\(.*?\)/u, "witness");
    for (const driver of tested("pg", "postgres")) {
      const options = `{ proofs: false, driver: (await import("npm:${driver}")).default }`;
      await assertLeads(settings.replace("${database}`", `$&, ${options}`) + program, {});
    }
  },
);

await serverTest(["redis"], "docs/setups/redis.md: the Redis program leads", async () => {
  await using server = await startRedis({ settings: DURABLE_REDIS });
  const example = await docBlock("js", 'import { Democracy } from "@polis/democracy";\nimport { redis }');
  await assertLeads(example, { REDIS_URL: server.url });
});
