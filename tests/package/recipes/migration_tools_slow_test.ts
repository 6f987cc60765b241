/** Prisma and Drizzle set up a new database inside `runOnce`, and leave the tables of the witness and the fence alone. */

import { testTools } from "./migration_tools.ts";

testTools(["drizzle-kit 0.31", "Prisma 6.19"]);
