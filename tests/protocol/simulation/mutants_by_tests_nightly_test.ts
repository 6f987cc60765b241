import { MUTANTS } from "./mutants/mod.ts";
import { testMutant } from "./mutants/trial.ts";

MUTANTS.filter(({ byTests }) => byTests !== undefined).forEach(testMutant);
