/** A store's URL in Node, in Deno and in a bundle. */

import { testUrls } from "./urls.ts";

await testUrls([["node"], [Deno.execPath(), "run", "--quiet", "-A"]], ["esbuild"]);
