/**
 * The worst-case command for `democracy exec`: it writes its token to a log as fast as it can and ignores SIGTERM. Its
 * argument is the path of the log.
 *
 * @module
 */

import { appendFileSync } from "node:fs";
import process from "node:process";
import { setInterval } from "node:timers";

const [, , log = ""] = process.argv;
process.on("SIGTERM", () => {});
setInterval(() => appendFileSync(log, `${process.env.DEMOCRACY_TOKEN} ${process.pid}\n`), 2);
