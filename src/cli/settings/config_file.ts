/**
 * Reads the configuration file. It may hold secrets, so errors give positions instead of quoting it.
 *
 * @module
 */

import stripJsonComments from "strip-json-comments";
import { type Document, isScalar, LineCounter, parseDocument, visit, YAMLError, YAMLParseError } from "yaml";
import { closestTo } from "../../base/closest.ts";
import { textOfFile } from "../../options/text_file.ts";
import { UsageError } from "../errors/usage_error.ts";

const NBSP = "\u00a0";
/** The most lines that are tried as the cause of an error, because each try parses the whole file. */
const MAX_SUSPECTS = 10;

function readConfigText(path: string): string {
  let text: string;
  try {
    text = textOfFile(path, "the configuration");
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
  if (!text.includes("\0")) return text;
  throw new UsageError(`Cannot read the configuration ${path}: it is not UTF-8, or UTF-16 with a byte order mark`);
}

/** Blanks the comments and trailing commas of JSON. YAML stays as it is, because there `//` is text. */
function withoutJsonComments(text: string): string {
  const json = stripJsonComments(text, { trailingCommas: true });
  try {
    JSON.parse(json);
    return json;
  } catch {
    // The text is YAML, or JSON with a mistake. If it looks like JSON with comments, still remove them, so that the
    // error points at the mistake and not at the first comment.
    return /^\s*\{\s*"/u.test(json) && /(^|[\s{,])\/[/*]/u.test(text) ? json : text;
  }
}

/** Throws at a repeated key. The parser's own check takes quadratic time. */
function refuseDuplicateKeys(document: Document): void {
  visit(document, {
    Map(_, { items }): void {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        const [start = 0] = key.range ?? [];
        if (seen.has(key.value)) throw new YAMLParseError([start, start], "DUPLICATE_KEY", "Map keys must be unique");
        seen.add(key.value);
      }
    },
  });
}

/** Returns what the text means, or where it is invalid, in a form that shows no difference between kinds of spaces. */
function meaningOf(text: string): string {
  // A space at the edge of a value is no mistake of structure, and replacing it would change a secret.
  const trimmed = (_: string, value: unknown): unknown => typeof value === "string" ? value.trim() : value;
  try {
    return JSON.stringify(parseConfig(withoutJsonComments(text), ""), trimmed).replaceAll(NBSP, " ");
  } catch (error) {
    return String(error);
  }
}

/**
 * Returns the number of the first line in which a non-breaking space changes the file's structure. Text that was copied
 * from a web page often has such spaces. They do no harm inside a value or a comment.
 */
function lineWithWrongSpace(text: string): number | undefined {
  const lines = text.split("\n");
  const suspects = [...lines.keys()].filter((index) => lines[index]!.includes(NBSP)).slice(0, MAX_SUSPECTS);
  if (suspects.length === 0) return undefined;
  const plain = lines.map((line) => line.replaceAll(NBSP, " "));
  const meant = meaningOf(plain.join("\n"));
  const index = suspects.find((index) => meaningOf(plain.with(index, lines[index]!).join("\n")) !== meant);
  return index === undefined ? undefined : index + 1;
}

function parseConfig(text: string, path: string): unknown {
  const lineCounter = new LineCounter();
  try {
    const document = parseDocument(text, { logLevel: "error", prettyErrors: false, uniqueKeys: false, lineCounter });
    // Warnings count too: the parser drops a tag that it does not know, so `secret: !vault x` would become "x".
    const [problem] = [...document.errors, ...document.warnings];
    if (problem !== undefined) throw problem;
    refuseDuplicateKeys(document);
    return document.toJS();
  } catch (error) {
    const start = error instanceof YAMLError ? lineCounter.linePos(error.pos[0]) : undefined;
    const where = start === undefined ? "" : ` at line ${start.line}, column ${start.col}`;
    const what = error instanceof YAMLError ? ` (${error.code})` : "";
    throw new UsageError(
      `Cannot read the configuration ${path}: it is not plain YAML or JSON${where}${what}`,
    );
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
  // In YAML, `secret: #abc` is a key without a value, followed by a comment. That must not silently mean "no secret".
  if (value === null) return `(${name}) has no value; remove it, or quote a value that begins with # or &`;
  // Without a plain space after its dashes, a list is one text, which would be refused later without its line.
  if (["peers", "voters"].includes(name) && typeof value === "string" && value.startsWith(`-${NBSP}`)) {
    return `(${name}) is not a list`;
  }
  // A line that is indented by mistake becomes part of the value above it, which later errors and logs would quote.
  const swallowed = [value].flat().some((each) =>
    typeof each === "string" && /\s(?:(?:secret|resignToken)\s*:|(?:witness|store)\s*:\s*\w+:\/\/)/u.test(each)
  );
  return swallowed ? `(${name}) runs on into the next line; check the indentation` : undefined;
}

/**
 * Reads the YAML or JSON mapping at `path`, whose keys must be among `names`.
 *
 * @throws {UsageError} If the file cannot be read or is no such mapping.
 */
export function readConfig(path: string, names: readonly string[]): Readonly<Record<string, unknown>> {
  const text = readConfigText(path);
  try {
    return settingsIn(text, path, names);
  } catch (error) {
    const line = lineWithWrongSpace(text);
    if (line === undefined) throw error;
    throw new UsageError(
      `Cannot read the configuration ${path}: line ${line} has a non-breaking space (U+00A0); ` +
        "replace it with a plain space",
    );
  }
}

function settingsIn(text: string, path: string, names: readonly string[]): Readonly<Record<string, unknown>> {
  const content = parseConfig(withoutJsonComments(text), path);
  if (content === null) return {};
  if (typeof content !== "object" || Array.isArray(content)) {
    throw new UsageError(
      `The configuration ${path} must be a mapping, like "source: 10.0.0.7:12345"`,
    );
  }
  for (const [index, [name, value]] of Object.entries(content).entries()) {
    const problem = problemOf(name, value, names);
    if (problem !== undefined) throw new UsageError(`${path}: entry ${index + 1} ${problem}`);
  }
  return { ...content };
}
