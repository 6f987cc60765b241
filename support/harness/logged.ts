/**
 * A logger whose messages a test can read.
 *
 * @module
 */

import type { Logger } from "../../src/base/logger.ts";
import { quiet } from "./members.ts";

type Levels = readonly (keyof Logger)[];

/** Returns a logger that appends the messages of `levels` to `lines`, and drops the others. */
export function collecting(lines: string[], levels: Levels = ["warn", "error"]): Logger {
  const logger: Logger = { ...quiet };
  for (const level of levels) logger[level] = (text) => void lines.push(text);
  return logger;
}

/** Returns a logger from {@linkcode collecting}, and a new list that it fills. */
export function logged(levels?: Levels): { readonly warnings: string[]; readonly logger: Logger } {
  const warnings: string[] = [];
  return { warnings, logger: collecting(warnings, levels) };
}
