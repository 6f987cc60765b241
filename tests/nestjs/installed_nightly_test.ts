/** The installed package in NestJS 12, as ES modules. */

import { testInstalled } from "./installed.ts";

testInstalled(12, "module");
