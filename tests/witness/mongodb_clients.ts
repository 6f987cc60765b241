/**
 * Compiles only if the types of the real clients fit. It is never run.
 *
 * @module
 */

import type { Db, MongoClient } from "npm:mongodb@8";
import type { Connection } from "npm:mongoose@9";
import { mongodb } from "../../src/witness/mongodb.ts";

declare const clients: (MongoClient | Db)[];
declare const connection: Connection;

for (const client of clients) mongodb(client);
mongodb(connection.getClient());
mongodb(connection);
