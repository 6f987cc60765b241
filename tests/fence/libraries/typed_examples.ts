/** The manual's examples of the fence, among the real types of each library. */

import { docBlock } from "../../../support/harness/doc_pages.ts";

/** The type of `db`, and how it opens a transaction. */
const LIBRARIES = {
  'import("drizzle-orm/node-postgres").NodePgDatabase': "transaction",
  'import("drizzle-orm/mysql2").MySql2Database': "transaction",
  'import("knex").Knex': "transaction",
  'import("typeorm").DataSource': "transaction",
  'import("sequelize").Sequelize': "transaction",
  'import("@mikro-orm/postgresql").EntityManager': "transactional",
  'import("kysely").Kysely<object>': "transaction().execute",
  'import("postgres").Sql': "begin",
  'import("./postgresql/index.js").PrismaClient': "$transaction",
};

/** Returns the text of a module that must compile. */
export async function typedExamples(): Promise<string> {
  const beginnings = ["// Pays the interest", 'await runOnce(democracy, "backfill"'];
  const jobs = (await Promise.all(beginnings.map((text) => docBlock("js", text)))).join("").replaceAll(
    /^import .*/gmu,
    "",
  );
  const uses = Object.entries(LIBRARIES).map(([type, method]) =>
    `async (db: ${type}) => {\n${jobs.replaceAll("db.transaction", `db.${method}`)}};`
  );
  return `import type { Democracy, LeadContext } from "@polis/democracy";
    import { fence } from "@polis/democracy/fence";
    import { runOnce, schedule } from "@polis/democracy/jobs";
    declare const democracy: Democracy, run: LeadContext, pool: import("pg").Pool;
    declare function addInterest(tx: object): Promise<void>;
    declare function convertRowsAfter(tx: object, id: number): Promise<{ id: number }[]>;
    ${uses.join("\n")}
    ${await docBlock("js", "pool.on(")}
    async (tx: import("pg").PoolClient): Promise<number | undefined> => {
      await fence((sql, values) => tx.query(sql, values), run);
      return (await fence<number>(tx, run, { name: "mails" })).progress;
    };
    async (tx: import("mysql2/promise").PoolConnection) => {
      await fence(tx, run);
      await fence((sql, values) => tx.query(sql, values), run, { dialect: "mysql" });
    };`;
}
