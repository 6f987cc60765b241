/** A store's URL in Node, in Deno and in a bundle. */

import { inFullRun } from "../../../support/base/full_run.ts";
import { testUrls } from "./urls.ts";

await testUrls([["node"], ...inFullRun([Deno.execPath(), "run", "--quiet", "-A"])], ["esbuild"]);
