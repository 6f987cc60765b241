// Each library, set up as an application would. Where it can rename or parse columns, it does.
// Each takes a URL, and the size of its pool.
import { PrismaMariaDb } from "@prisma/adapter-mariadb";
import { PrismaPg } from "@prisma/adapter-pg";
import { defineContract, postgresDriver } from "@prisma/orm-postgres/contract-builder";
import prisma8 from "@prisma/orm-postgres/runtime";
import { drizzle as drizzleMysql } from "drizzle-orm/mysql2";
import { drizzle as drizzlePg } from "drizzle-orm/node-postgres";
import { drizzle as drizzlePostgres } from "drizzle-orm/postgres-js";
import knex from "knex";
import { CamelCasePlugin, CompiledQuery, Kysely, MysqlDialect, ParseJSONResultsPlugin, PostgresDialect } from "kysely";
import mysql from "mysql2";
import pg from "pg";
import postgres from "postgres";
import postgres3 from "postgres3";
import { DataSource } from "typeorm";
import { listen } from "./manual.mjs";

const isPostgres = (url) => url.startsWith("postgres");
const pgPool = (url, max) => new pg.Pool({ connectionString: url, max });
const sqlOf = (url, max) => postgres(url, { max, transform: postgres.camel, prepare: !url.endsWith("bouncer") });

function byCallback(root, method, query) {
  return { root, query, transaction: (work) => root[method](work) };
}

function byHand(root, connect, query = (tx, sql) => tx.query(sql)) {
  async function transaction(work) {
    const tx = await connect();
    try {
      await query(tx, "BEGIN");
      const result = await work(tx);
      await query(tx, "COMMIT");
      return result;
    } catch (error) {
      await query(tx, "ROLLBACK");
      throw error;
    } finally {
      await tx.release();
    }
  }
  return { root, query, transaction, isPooledClient: true };
}

const ofPg = (pool) => byHand(pool, () => pool.connect());
const ofMysql = (pool) => byHand(pool, () => pool.getConnection());
const ofPostgres = (sql) => byCallback(sql, "begin", (tx, text) => tx.unsafe(text));
const ofDrizzle = (drizzle, client) =>
  byCallback(drizzle({ client, casing: "snake_case" }), "transaction", (tx, sql) => tx.execute(sql));
const dataSource = (url, poolSize) => new DataSource({ type: url.split(":")[0], url, poolSize }).initialize();

const ON_BOTH = {
  async Prisma(url, size) {
    const { Prisma, PrismaClient } = await import(`./${isPostgres(url) ? "postgresql" : "mysql"}/index.js`);
    // Version 6 never releases a connection whose ROLLBACK has failed.
    const max = Prisma.prismaVersion.client.startsWith("6.") ? 10 : size;
    const adapter = isPostgres(url)
      ? new PrismaPg({ connectionString: url, max })
      : new PrismaMariaDb(url.replace("mysql:", "mariadb:"));
    const root = new PrismaClient({ adapter, transactionOptions: { maxWait: 60_000, timeout: 60_000 } });
    return byCallback(root, "$transaction", (tx, sql) => tx.$executeRawUnsafe(sql));
  },
  async "Prisma, extended"(url, size) {
    const { root, query } = await ON_BOTH.Prisma(url, size);
    return byCallback(root.$extends({}), "$transaction", query);
  },
  Kysely(url, size) {
    const dialect = isPostgres(url)
      ? new PostgresDialect({ pool: listen(pgPool(url, size)) })
      : new MysqlDialect({ pool: mysql.createPool(url) });
    const root = new Kysely({ dialect, plugins: [new ParseJSONResultsPlugin(), new CamelCasePlugin()] });
    const query = (tx, sql) => tx.executeQuery(CompiledQuery.raw(sql));
    return { root, query, transaction: (work) => root.transaction().execute(work) };
  },
  Knex(url, size) {
    const client = isPostgres(url) ? "pg" : "mysql2";
    const wrapIdentifier = (name, quote) => quote(name.toUpperCase());
    const postProcessResponse = (result) => ({ data: result });
    const root = knex({ client, connection: url, pool: { min: 0, max: size }, wrapIdentifier, postProcessResponse });
    return byCallback(root, "transaction", (tx, sql) => tx.raw(sql));
  },
  TypeORM: async (url, size) => byCallback(await dataSource(url, size), "transaction", (tx, sql) => tx.query(sql)),
  async "TypeORM's QueryRunner"(url, size) {
    const source = await dataSource(url, size);
    const transaction = (work) => source.transaction((manager) => work(manager.queryRunner));
    return { root: source.manager, transaction, query: (tx, sql) => tx.query(sql) };
  },
  "a function": (url, size) => ({
    ...isPostgres(url) ? ofPg(listen(pgPool(url, size))) : ofMysql(mysql.createPool(url).promise()),
    wrap: (tx) => (sql, values) => tx.query(sql, values),
    options: isPostgres(url) ? {} : { dialect: "mysql" },
  }),
};

export const ON_POSTGRES = {
  pg: (url, size) => ofPg(pgPool(url, size)),
  postgres: (url, size) => ofPostgres(sqlOf(url, size)),
  "Prisma 8"(url) {
    const contract = defineContract({ models: {}, requiredCapabilities: postgresDriver });
    const root = prisma8({ contract, url });
    return byCallback(
      root,
      "transaction",
      async (tx, sql) => await tx.execute(tx.raw.sql([sql]).affectedCount().build()),
    );
  },
  "Drizzle on pg": (url, size) => ofDrizzle(drizzlePg, pgPool(url, size)),
  "Drizzle on postgres": (url, size) => ofDrizzle(drizzlePostgres, sqlOf(url, size)),
  ...ON_BOTH,
};

export const ON_POSTGRES_3 = {
  "postgres 3": (url) => ofPostgres(postgres3(url, { max: 1, prepare: false })),
  "Drizzle on postgres 3": (url) => ofDrizzle(drizzlePostgres, postgres3(url, { max: 1, prepare: false })),
};

export const ON_MYSQL = {
  mysql2: (url) => ofMysql(mysql.createPool(url).promise()),
  "mysql2 with callbacks": (url) => ({ ...ON_MYSQL.mysql2(url), wrap: (tx) => tx.connection ?? tx.pool }),
  "mysql2 with rowsAsArray": (uri) => ofMysql(mysql.createPool({ uri, rowsAsArray: true }).promise()),
  "mysql2 with nestTables": (uri) => ofMysql(mysql.createPool({ uri, nestTables: true }).promise()),
  Drizzle: (url) => ofDrizzle(drizzleMysql, mysql.createPool(url).promise()),
  ...ON_BOTH,
};

async function ofSequelize(url, max) {
  const { Sequelize } = await import("sequelize");
  const root = new Sequelize(url, { logging: false, pool: { max }, query: { nest: true, raw: true } });
  return byCallback(
    root,
    "transaction",
    (tx, sql) => root.query(sql, { transaction: tx === root ? null : tx, type: "RAW" }),
  );
}

async function ofMikroOrm(clientUrl, max) {
  const { MikroORM } = await import(isPostgres(clientUrl) ? "@mikro-orm/postgresql" : "@mikro-orm/mysql");
  const discovery = { warnWhenNoEntities: false };
  const { em } = await MikroORM.init({ clientUrl, entities: [], discovery, pool: { min: 0, max } });
  return byCallback(em.fork(), "transactional", (tx, sql) => tx.execute(sql));
}

/** These need more packages or another runtime, and run only if they are named. */
export const ON_REQUEST = {
  Sequelize: ofSequelize,
  "Sequelize on mariadb": (url, size) => ofSequelize(url.replace("mysql:", "mariadb:"), size),
  MikroORM: ofMikroOrm,
  "Bun.sql": (url, max) => ofPostgres(new Bun.SQL(url, { max })),
  "Drizzle on Bun.sql": async (url, max) =>
    ofDrizzle((await import("drizzle-orm/bun-sql")).drizzle, new Bun.SQL(url, { max })),
};
