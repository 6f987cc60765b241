import { inFullRun } from "../../../support/base/full_run.ts";
import { MARIADB, MYSQL } from "../subjects/mysql.ts";
import { POSTGRES } from "../subjects/released.ts";
import { testStore } from "../subjects/suite.ts";

for (const subject of [MARIADB, POSTGRES, ...inFullRun(MYSQL)]) await testStore(subject);
