/** The installed package in NestJS 11, as CommonJS. */

import { testInstalled } from "./installed.ts";

testInstalled(11, "commonjs");
