/**
 * Parses secrets from environment variables and files.
 *
 * @module
 */

import { readFileSync } from "node:fs";
import { codeOf } from "../base/error_code.ts";

/** The line that stands for `null` in the option `secret`. */
const UNSEALED = "(unsealed)";

/**
 * Parses one secret per line, ignoring a byte order mark, trailing whitespace and empty lines. The first secret
 * encrypts, and all can decrypt.
 *
 * @example
 * ```ts
 * import { secretsIn } from "./secret_text.ts";
 *
 * console.log(secretsIn("new secret, since May\nold secret\n").length); // 2
 * ```
 */
export function secretsIn(text: string): (string | null)[] {
  const lines = text.replace(/^\uFEFF/u, "").split("\n");
  return lines.map((line) => line.trimEnd()).filter((line) => line !== "").map(secretOfLine);
}

/** The entry of the option `secret` that a line stands for. */
export function secretOfLine(line: string): string | null {
  return line === UNSEALED ? null : line;
}

/**
 * Reads secrets from a file. See {@linkcode secretsIn}.
 *
 * @throws {TypeError} If the file is unreadable or has no secrets. The message never includes its contents.
 */
export function secretsOfFile(path: string): (string | null)[] {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    throw new TypeError(`Cannot read the secret file ${path}: ${codeOf(error) ?? error}`, { cause: error });
  }
  const secrets = secretsIn(text);
  if (secrets.length === 0) throw new TypeError(`The secret file ${path} has no secret: it must contain one per line`);
  return secrets;
}

/**
 * Checks the environment of a member that has no secret. An empty variable usually comes from a failed substitution.
 *
 * @throws {TypeError} If a secret variable is set but empty.
 */
export function refuseEmptySecret(variables: Readonly<Record<string, string | undefined>>): void {
  const name = ["DEMOCRACY_SECRET", "DEMOCRACY_SECRET_FILE"].find((name) => variables[name] === "");
  if (name === undefined) return;
  throw new TypeError(`Cannot join: ${name} is set but empty; give it a value, or unset it to send unsealed datagrams`);
}
