/**
 * The driver of MySQL. Checking this file shows that the types of its clients fit.
 *
 * @module
 */

import type { MysqlClient } from "../../src/witness/mysql.ts";

export const callbacks = (await import("npm:mysql2@3")).default;
export const promises = (await import("npm:mysql2@3/promise")).default;

callbacks.createPool satisfies (url: string) => MysqlClient;
callbacks.createConnection satisfies (url: string) => MysqlClient;
promises.createPool satisfies (url: string) => MysqlClient;
promises.createConnection satisfies (url: string) => Promise<MysqlClient>;
