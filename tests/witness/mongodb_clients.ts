/**
 * Compiles only if the types of the real clients fit. It is never run.
 *
 * @module
 */

import type * as six from "npm:mongodb@^6";
import type * as seven from "npm:mongodb@^7";
import type * as eight from "npm:mongodb@^8";
import type { Connection } from "npm:mongoose@^9";
import { mongodb } from "../../src/witness/mongodb.ts";

declare const clients: (six.MongoClient | seven.MongoClient | eight.MongoClient | six.Db | seven.Db | eight.Db)[];
declare const connection: Connection;

for (const client of clients) mongodb(client);
mongodb(connection.getClient());
mongodb(connection);
