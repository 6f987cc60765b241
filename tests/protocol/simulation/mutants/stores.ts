/**
 * Weakened rules of the stores' adapters, whose answers must be linearizable, and of the fence.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const STORES: readonly Mutant[] = [
  {
    bug: "Postgres updates a row whatever its text",
    changes: [{
      of: "statementsFor",
      under: "witness",
      instead:
        "(real, ...args) => real(...args).map(([sql, values]) => [sql.replace('value = expected', 'true'), values])",
    }],
    byTests: "tests/witness/postgres_test.ts",
  },
  {
    bug: "Postgres confirms a write before it is on disk",
    changes: [{
      of: "statementsFor",
      under: "witness",
      instead:
        "(real, ...args) => real(...args).map(([sql, values]) => [sql.replace(/WHEN 'off' THEN set/, `WHEN '' THEN set`), values])",
    }],
    byTests: "tests/witness/postgres_test.ts",
  },
  {
    bug: "the answer of a Postgres replica is taken",
    changes: [{ of: "Table.#act", under: "witness", without: ["isReplica", "replicaError"] }],
    byTests: "tests/witness/postgres_test.ts",
  },
  {
    bug: "a read-only former primary of Postgres renews a lease",
    changes: [{ of: "tableConnector", under: "witness", without: ["renewsLease", "readOnlyError"] }],
    byTests: "tests/witness/postgres_test.ts",
  },
  {
    bug: "MySQL confirms a swap that has changed no row",
    changes: [{
      of: "MysqlTable.swap",
      under: "witness",
      swap: ["Object(await session.query(sql)).affectedRows === 1", "await session.query(sql)"],
    }],
    byTests: "tests/witness/mysql_test.ts",
  },
  {
    bug: "the answer of a read-only MySQL server is taken",
    changes: [{ of: "MysqlTable.#select", under: "witness", without: ["isPrimary", "readOnlyError"] }],
    byTests: "tests/witness/mysql_test.ts",
  },
  {
    bug: "a read-only MySQL server takes a write",
    changes: [{ of: "MysqlTable.swap", under: "witness", swap: ["MYSQL_IS_PRIMARY", "1"] }],
    byTests: "tests/witness/mysql_test.ts",
  },
  {
    bug: "a read of MySQL takes no lock, so a proxy may send it to a replica",
    changes: [{ of: "MysqlTable.read", under: "witness", swap: ['" FOR UPDATE"', '""'] }],
    byTests: "tests/witness/mysql_test.ts",
  },
  {
    bug: "Redis confirms every swap",
    changes: [{ of: "keyLink", under: "witness", swap: ["reply.length > 0", "true"] }],
    byTests: "tests/witness/redis_test.ts",
  },
  {
    bug: "Redis takes an empty expected text for a missing one",
    changes: [{ of: "keyLink", under: "witness", swap: ["expected === undefined", "!expected"] }],
    byTests: "tests/witness/redis_test.ts",
  },
  {
    bug: "a reply that is no list counts as a missing key in Redis",
    changes: [{
      of: "replyTexts",
      under: "witness",
      instead: "(real, reply) => Array.isArray(reply) ? real(reply) : []",
    }],
    byTests: "tests/witness/redis_test.ts",
  },
  {
    bug: "the voters' record is read in a database that the Redis client has left",
    changes: [{ of: "SelectedDatabase.isStill", under: "witness", without: ["isForVoters"] }],
    byTests: "tests/witness/redis_test.ts",
  },
  {
    bug: "MongoDB updates a document whatever its text",
    changes: [{ of: "Documents.#write", under: "witness", without: ["text", "expected"] }],
    byTests: "tests/witness/mongodb_test.ts",
  },
  {
    bug: "a read of MongoDB is not linearizable",
    changes: [{ of: "Documents.#find", under: "witness", without: ["readConcern"] }],
    byTests: "tests/witness/mongodb_test.ts",
  },
  {
    bug: "a write to MongoDB waits for no majority",
    changes: [{ of: "Documents.#runDurably", under: "witness", swap: ["JOURNALED_MAJORITY", "JOURNALED_ALONE"] }],
    byTests: "tests/witness/mongodb_test.ts",
  },
  {
    bug: "a write that MongoDB's majority has not confirmed counts as stored",
    changes: [{ of: "Documents.#runDurably", under: "witness", without: ["writeConcernError", "errmsg"] }],
    byTests: "tests/witness/mongodb_test.ts",
  },
  {
    bug: "a write to S3 has no condition",
    changes: [{ of: "swapObject", under: "witness", swap: ["ifUnchanged(found, form)", "{}"] }],
    byTests: "tests/witness/s3_test.ts",
  },
  {
    bug: "every 404 of S3 counts as a missing record",
    changes: [{
      of: "Bucket.get",
      under: "witness",
      swap: ['Object(error).name === "NoSuchKey"', "error.$metadata?.httpStatusCode === 404"],
    }],
    byTests: "tests/witness/s3_test.ts",
  },
  {
    bug: "a replica of an S3 object is read",
    changes: [{ of: "Bucket.get", under: "witness", without: ["ReplicationStatus"] }],
    byTests: "tests/witness/s3_test.ts",
  },
  {
    bug: "a store that ignores If-Match passes the probe",
    changes: [{ of: "ConditionProbe.#check", under: "witness", without: ["WRONG_ETAG", "ignoredCondition"] }],
    byTests: "tests/witness/s3_test.ts",
  },
  {
    bug: "Deno KV is read with eventual consistency",
    changes: [{ of: "readEntry", under: "witness", in: "deno_kv/entries", swap: ['"strong"', '"eventual"'] }],
    byTests: "tests/witness/deno_kv_test.ts",
  },
  {
    bug: "a commit to Deno KV checks no versionstamp",
    changes: [{
      of: "swapEntry",
      under: "witness",
      swap: ["kv.atomic().check({ key: path, versionstamp })", "kv.atomic()"],
    }],
    byTests: "tests/witness/deno_kv_test.ts",
  },
  {
    bug: "Deno KV takes an empty text for a missing one",
    changes: [{
      of: "swapEntry",
      under: "witness",
      swap: ["text !== expected", "(text || undefined) !== (expected || undefined)"],
    }],
    byTests: "tests/witness/deno_kv_test.ts",
  },
  {
    bug: "a resent commit to Deno KV counts as a mismatch",
    changes: [{ of: "swapEntry", under: "witness", without: ["mayBeStored", "Error"] }],
    byTests: "tests/witness/deno_kv_test.ts",
  },
  {
    bug: "witnesses on one client share the first one's table",
    changes: [{ of: "clientWitness", under: "witness", swap: ["table", "0"] }],
    byTests: "tests/witness/adapters_test.ts",
  },
  {
    bug: "the fence in Postgres admits an older token",
    changes: [{
      of: "takeRow",
      under: "fence",
      in: "fence/postgres",
      swap: ["TAKE_SQL", "TAKE_SQL.replace('token < ', 'token <> ')"],
    }],
    byTests: "tests/fence/rules_test.ts",
  },
  {
    bug: "the fence in MySQL admits an older token",
    changes: [{
      of: "takeRow",
      under: "fence",
      in: "fence/mysql",
      swap: ["tx.run", "((sql, values) => tx.run(sql.replace('token < ', 'token <> '), values))"],
    }],
    byTests: "tests/fence/rules_test.ts",
  },
  {
    bug: "the fence admits an earlier run under the same token",
    changes: [{ of: "takeRow", under: "fence", in: "fence/fence", swap: ["String(claim)", '"0"'] }],
    byTests: "tests/fence/rules_test.ts",
  },
  {
    bug: "a transaction that catches the fence's refusal commits",
    changes: [{ of: "refuse", under: "fence", without: ["table", "fail"] }],
    byTests: "tests/fence/rules_test.ts",
  },
  {
    bug: "a firing does not find the progress that it has committed",
    changes: [{ of: "fence", under: "fence", swap: ["found.value", "undefined"] }],
    byTests: "tests/fence/rules_test.ts",
  },
  {
    bug: "a firing whose progress was dropped runs again",
    changes: [{
      of: "fence",
      under: "fence",
      swap: ["progressIn(saved, holder, name)", "progressIn(saved, holder, name) ?? {}"],
    }],
    byTests: "tests/fence/rules_test.ts",
  },
  {
    bug: "a save undoes that of another name in its transaction",
    changes: [{
      of: "takeRow",
      under: "fence",
      in: "fence/postgres",
      swap: ["SAVE_SQL", "SAVE_SQL.replace('stored.progress WHEN ?::text', 'true WHEN ?::text IS NOT NULL')"],
    }],
    byTests: "tests/fence/names_test.ts",
  },
];
