/**
 * The worker's entry point.
 *
 * @module
 */

import { serveParent } from "./start.ts";

serveParent();
