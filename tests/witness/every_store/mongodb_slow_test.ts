import { inFullRun } from "../../../support/base/full_run.ts";
import { MONGODB_REPLICA_SET, MONGODB_STANDALONE } from "../subjects/mongodb.ts";
import { testStore } from "../subjects/suite.ts";

for (const subject of [MONGODB_REPLICA_SET, ...inFullRun(MONGODB_STANDALONE)]) await testStore(subject);
