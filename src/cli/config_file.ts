/**
 * Reads the configuration file. It may hold secrets, so errors give positions instead of quoting it.
 *
 * @module
 */

import { readFile } from "node:fs/promises";
import { parseDocument, YAMLError } from "yaml";
import { closestTo } from "../base/closest.ts";
import { UsageError } from "./usage_error.ts";

async function readConfigText(path: string): Promise<string> {
  try {
    return await readFile(path, "utf8");
  } catch (error) {
    throw new UsageError(`Cannot read the configuration ${path}: ${error instanceof Error ? error.message : error}`);
  }
}

function parseConfig(text: string, path: string): unknown {
  try {
    const document = parseDocument(text, { logLevel: "error", prettyErrors: true });
    // Warnings count too: the parser drops a tag that it does not know, so `secret: !vault x` would become "x".
    const [problem] = [...document.errors, ...document.warnings];
    if (problem !== undefined) throw problem;
    return document.toJS();
  } catch (error) {
    const [start] = error instanceof YAMLError ? error.linePos ?? [] : [];
    const where = start === undefined ? "" : ` at line ${start.line}, column ${start.col}`;
    const what = error instanceof YAMLError ? ` (${error.code})` : "";
    throw new UsageError(`Cannot read the configuration ${path}: it is not plain YAML or JSON${where}${what}`);
  }
}

/** Returns the problem with one entry of the file, if any. */
function problemOf(name: string, value: unknown, names: readonly string[]): string | undefined {
  if (!names.includes(name)) {
    const closest = closestTo(name, names);
    return `is not a setting; ${
      closest === undefined ? `expected one of ${names.join(", ")}` : `did you mean "${closest}"?`
    }`;
  }
  // `secret: #abc` must not silently mean "no secret".
  if (value === null) return `(${name}) has no value; remove it, or quote a value that begins with # or &`;
  // A line that is indented by mistake becomes part of the value above it, which later errors and logs would quote.
  const swallowed = [value].flat().some((each) =>
    typeof each === "string" && /\s(?:secret|resignToken)\s*:/u.test(each)
  );
  return swallowed ? `(${name}) runs on into the next line; check the indentation` : undefined;
}

/**
 * Reads the YAML or JSON mapping at `path`, whose keys must be among `names`.
 *
 * @throws {UsageError} If the file cannot be read or is no such mapping.
 */
export async function readConfig(path: string, names: readonly string[]): Promise<Readonly<Record<string, unknown>>> {
  const content = parseConfig(await readConfigText(path), path);
  if (content === null) return {};
  if (typeof content !== "object" || Array.isArray(content)) {
    throw new UsageError(`The configuration ${path} must be a mapping, like "source: 10.0.0.7:12345"`);
  }
  for (const [index, [name, value]] of Object.entries(content).entries()) {
    const problem = problemOf(name, value, names);
    if (problem !== undefined) throw new UsageError(`${path}: entry ${index + 1} ${problem}`);
  }
  return { ...content };
}
