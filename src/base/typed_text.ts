/**
 * Reads values as people type them. `docker --env-file` keeps quotes and trailing spaces, and a file from Windows adds
 * a carriage return to each line.
 *
 * @module
 */

import { isPrintable } from "./printable.ts";

/** A pair of straight or typographic quotes around the whole text. */
const QUOTED = /^(?:"([^"]*)"|'([^']*)'|“([^“”]*)”|‘([^‘’]*)’)$/u;

/**
 * Returns the text without the white space and the quotes around it.
 *
 * @example
 * ```ts
 * import { cleaned } from "./typed_text.ts";
 *
 * console.log(cleaned('"5s" \r')); // 5s
 * ```
 */
export function cleaned(text: string): string {
  const trimmed = text.trim();
  return QUOTED.test(trimmed) ? trimmed.slice(1, -1).trim() : trimmed;
}

/** Returns the text without a trailing line feed or carriage return. */
export function withoutLineEnd(text: string): string {
  return text.replace(/\r?\n$|\r$/u, "");
}

/** Parses a finite decimal number, which may have an exponent. Returns undefined if it is invalid. */
export function numberIn(text: string): number | undefined {
  const digits = cleaned(text);
  const isNumber = /^[+-]?(\d+(\.\d+)?|\.\d+)(e[+-]?\d+)?$/iu.test(digits) && Number.isFinite(Number(digits));
  return isNumber ? Number(digits) : undefined;
}

/**
 * Returns a warning if a name or secret looks mistyped. The value is not corrected, because running members may already
 * use it exactly as it is, and a corrected one would not match theirs. The warning never quotes the value.
 * `steps` says how to correct the value in a running cluster, if a rolling deploy is not enough.
 */
export function adviceOnTyping(label: string, text: string, steps?: string): readonly string[] {
  const oddity = oddityOf(text);
  return oddity === undefined ? [] : [`${label} ${oddity}; it is used exactly as given${steps ? `. ${steps}` : ""}`];
}

function oddityOf(text: string): string | undefined {
  if (QUOTED.test(text.trim())) return "has quotes around it, which count as part of it";
  if (text.trim() !== text) return "begins or ends with white space or a line end, which counts as part of it";
  if (text.includes("\n")) return "has several lines, which count as one value; several values go into an array";
  if (text.startsWith("# ")) return "looks like a comment, which anyone may guess";
  if (!isPrintable(text) || text.includes("\uFFFD")) return "has control characters, or bytes that are not UTF-8";
  if (/\s#\s/u.test(text)) return "seems to contain a comment, which counts as part of it";
  if (/^[A-Z]+(_[A-Z\d]+)+=/u.test(text)) return "begins like a line of an env file, and the name counts as part of it";
  if (/^(None|null|undefined)$/u.test(text)) return "looks like a value that a template did not have";
  if (/^\$(\{\w+\}|\(.+\)|[A-Z_]+)$/u.test(text)) return "looks like a variable or command that no shell expanded";
  return undefined;
}

/** Follows the name of a setting for which {@linkcode hasComment} holds. */
export const HAS_COMMENT = "has a comment (#) inside its value; move the comment to a line of its own";

/** Whether a word of the text begins with `#`. `docker --env-file` and systemd keep such a comment in the value. */
export function hasComment(text: string): boolean {
  return /(?:^|\s)#/u.test(text);
}

/**
 * Returns the likely cause of a value that has been refused, to append to the error, or "". It quotes nothing, because
 * a comment, or the default in `${URL:-default}`, may hold a password.
 */
export function likelyCauseOf(refused: unknown): string {
  if (typeof refused !== "string") return "";
  // A password may have any characters.
  const text = cleaned(refused).replace(/^([\w+:]+\/\/).*@/su, "$1").replaceAll(/password=[^\s&]*/giu, "");
  if (hasComment(text)) return `; it ${HAS_COMMENT}`;
  return /^%\w+%$|\$[{(A-Z_]/u.test(text) ? "; it has a variable that was not expanded" : "";
}

/** Reads `true`, `false` or one of their common synonyms, in any case. */
export function booleanIn(text: string): boolean | undefined {
  const word = cleaned(text).toLowerCase();
  if (["true", "yes", "on", "1"].includes(word)) return true;
  return ["false", "no", "off", "0"].includes(word) ? false : undefined;
}
