/** A store's URL in Bun, with webpack and in Next.js. */

import { fetchRuntime } from "../../../support/base/runtimes.ts";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { testUrls } from "./urls.ts";

await testUrls([[(await fetchRuntime("Bun", "1", OUTPUT)).program]], ["webpack", "next"]);
