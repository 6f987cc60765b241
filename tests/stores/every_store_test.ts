import { LOCAL, POSTGRES, REDIS } from "./subjects/released.ts";
import { testStore } from "./subjects/suite.ts";

for (const subject of [LOCAL, POSTGRES, REDIS]) await testStore(subject);
