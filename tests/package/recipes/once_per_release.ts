/** The function of docs/guides/recipes.md for work at each release. */

import { docBlock } from "../../../support/harness/doc_pages.ts";

const JOBS = new URL("../../../src/jobs/mod.ts", import.meta.url).href;
const RECIPE = (await docBlock("ts", "// once_per_release.ts")).replace("@polis/democracy/jobs", JOBS);

/** Its `process` and `console` are the test's, which can change `env` and read `warnings`. */
export const { oncePerRelease, env, warnings } = await import(`data:application/typescript,${
  encodeURIComponent(`
    export const [env, warnings] = [{}, []];
    const [process, console] = [{ env }, { warn: (text, error) => warnings.push(text + " " + error.message) }];
    ${RECIPE}`)
}`);
