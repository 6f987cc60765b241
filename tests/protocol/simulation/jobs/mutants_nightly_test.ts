import { JOBS } from "../mutants/jobs.ts";
import { testMutant } from "../mutants/trial.ts";

JOBS.forEach(testMutant);
