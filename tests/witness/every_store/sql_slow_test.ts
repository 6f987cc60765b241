import { MARIADB, MYSQL } from "../subjects/mysql.ts";
import { POSTGRES } from "../subjects/released.ts";
import { testStore } from "../subjects/suite.ts";

for (const subject of [MARIADB, MYSQL, POSTGRES]) await testStore(subject);
