/**
 * The browser entry point.
 *
 * @module
 */

import { start } from "./main.ts";

await start();
