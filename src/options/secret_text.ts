/**
 * Parses secrets from environment variables and files. Any one secret admits a member, so a line that nobody meant as
 * a secret must not become one.
 *
 * @module
 */

import { isPrintable } from "../base/printable.ts";
import { BOUNDS } from "../base/limits.ts";
import { UNSEALED } from "./advice.ts";
import { textOfFile } from "./text_file.ts";
import { isEmptyValue, type Variables } from "./variables.ts";

/** A prefix that marks the rest of its line as a secret, even if that looks like a comment or a heading. */
const LITERAL = "(secret) ";

function isComment(line: string): boolean {
  // "# " followed by a single word with unusual punctuation does not match, because it may be a generated password.
  return /^\s*#+($|\s+([\p{L}\p{N}+/=_.:-]+$|\S+\s))/u.test(line);
}

/**
 * Parses one secret per line, ignoring a byte order mark, trailing whitespace, empty lines and comments. The first
 * secret encrypts, and all can decrypt. `origin` names the text in errors.
 *
 * @throws {TypeError} If there are only comments, or if it is unclear whether a line is a secret. The message never
 * quotes a line.
 *
 * @example
 * ```ts
 * import { secretsIn } from "./secret_text.ts";
 *
 * console.log(secretsIn("# since May\nthe new secret\nthe old secret\n", "DEMOCRACY_SECRET").length); // 2
 * ```
 */
export function secretsIn(text: string, origin: string): (string | null)[] {
  return secretLinesIn(text, origin).map(secretOfLine);
}

/** Returns the lines from which {@linkcode secretsIn} takes the secrets. */
export function secretLinesIn(text: string, origin: string): string[] {
  const lines = text.replace(/^\uFEFF/u, "").split("\n").map((line) => line.trimEnd());
  const written = lines.filter((line) => line !== "");
  if (written.length > 0 && written.every(isComment)) {
    throw new TypeError(
      `Cannot join: ${origin} has only a comment. Put the secret there. If running members use that comment as ` +
        `their secret, begin its line with "${LITERAL}"`,
    );
  }
  // A lone line leaves no doubt about which one is meant.
  if (written.length === 1) return written;
  return lines.filter((line, index) => {
    if (line === "" || isComment(line)) return false;
    const doubt = doubtAbout(line);
    if (doubt === undefined) return true;
    throw new TypeError(
      `Cannot tell whether line ${index + 1} of ${origin} is a secret: ${doubt}. Remove the line, begin it with "# " ` +
        `if it is a comment, or with "${LITERAL}" if it is a secret`,
    );
  });
}

/** Returns why a line of a text with several lines may not be meant as a secret, or undefined if there is no doubt. */
function doubtAbout(line: string): string | undefined {
  if (line === UNSEALED || line.startsWith(LITERAL)) return undefined;
  const text = line.trimStart();
  if (/^(#|<!--|(\/\/|\/\*|;|--|REM\b|<{7}|>{7}).*\s)/u.test(text)) return "it begins like a comment";
  if (/^\W*unsealed\W*$/iu.test(text)) return `it is almost "${UNSEALED}"`;
  if (/^(-----(BEGIN|END) |[\p{L}_-]+:$|.* .*:$|\[[\p{L}\p{N} _.-]+\]$)/u.test(text)) return "it looks like a heading";
  const isBinary = !isPrintable(text) || text.includes("\uFFFD");
  if (isBinary && line.length < BOUNDS.wiseSecretBytes) return "it is not UTF-8 text";
  return /[\p{L}\p{N}]/u.test(text) ? undefined : "it has no letter or digit";
}

/** Returns the secret in a line, without its `(secret) ` prefix, or null for `(unsealed)`. */
export function secretOfLine(line: string): string | null {
  if (line.startsWith(LITERAL)) return line.slice(LITERAL.length);
  return line === UNSEALED ? null : line;
}

/**
 * Reads secrets from a file. See {@linkcode secretsIn}.
 *
 * @throws {TypeError} If the file is unreadable, ambiguous or has no secrets. The message never includes its contents.
 */
export function secretsOfFile(path: string): (string | null)[] {
  const secrets = secretsIn(textOfFile(path, "the secret file"), `the secret file ${path}`);
  if (secrets.length === 0) throw new TypeError(`The secret file ${path} has no secret: it must contain one per line`);
  return secrets;
}

/**
 * Checks the environment of a member that has no secret. An empty variable usually comes from a failed substitution.
 *
 * @throws {TypeError} If a secret variable is set but empty.
 */
export function refuseEmptySecret(variables: Variables): void {
  const name = ["DEMOCRACY_SECRET", "DEMOCRACY_SECRET_FILE"].find((name) =>
    variables[name] !== undefined && isEmptyValue(variables[name])
  );
  if (name === undefined) return;
  throw new TypeError(`Cannot join: ${name} is set but empty; give it a value, or unset it`);
}
