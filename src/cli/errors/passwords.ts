/**
 * Keeps misplaced secrets out of messages. An error quotes the input that it refuses, and after a typing mistake that
 * input may be a store's URL with its password, or a setting such as `--secrte=VALUE`.
 *
 * @module
 */

import { editDistance } from "../../base/closest.ts";
import { withoutPasswords } from "../../base/passwords.ts";
import { UsageError } from "./usage_error.ts";

/** Whether the text is a URL with a login. */
function hasLogin(text: string): boolean {
  const start = text.indexOf("://");
  return start !== -1 && /@|password=/iu.test(text.slice(start));
}

/** Throws a UsageError if the value is a URL with a login, which a later error or log would quote. */
export function refuseLogin(value: unknown, label: string): void {
  if (![value].flat().some((each) => typeof each === "string" && hasLogin(each))) return;
  throw new UsageError(`${label} must not be a URL with a login; the URL of a store belongs in --witness or --store`);
}

/**
 * Masks each argument that one of Commander's messages quotes, if it may be a URL or a piece of one. The shell splits
 * an unquoted URL into pieces if its password has a space.
 */
export function withoutLogins(message: string, args: readonly string[]): string {
  return args.map((each) => each.replace(/^--[\w-]+=/u, ""))
    .filter((each) => /@|:\/\/|password=/iu.test(each))
    .sort((one, other) => other.length - one.length)
    .reduce((text, each) => text.replaceAll(each, "***"), message);
}

/** The start of an argument like `NAME=VALUE`, `--flag:VALUE` or `--flag VALUE`. */
const NAME_BEFORE_VALUE = /^(?:[^\s=:]+=|-[^\s=:]+[\s:]|DEMOCRACY_\w+:)/u;
/**
 * The start of `--secretVALUE` or `-sVALUE`. The value must have the 16 characters that we advise for a secret. That
 * tells it from the end of a mistyped flag, such as `--secretFile` or `-stallTimeout`, which the error should show.
 */
const FLAG_BEFORE_SECRET = /^(?:--?(?:secret|resign-token)[\s:]?|-s)(?=[^\s=:]{16})/iu;

/** Commander's list of surplus arguments. They may be the rest of a secret that has spaces and no quotes. */
const SURPLUS = /(?<=^error: too many arguments.*? but got \d+): .*/su;

/** Masks the value in each argument that one of Commander's messages quotes, and leaves its name. */
export function withoutValues(message: string, args: readonly string[]): string {
  return args.reduce((text, each) => {
    const [name] = FLAG_BEFORE_SECRET.exec(each) ?? NAME_BEFORE_VALUE.exec(each) ?? [];
    return name === undefined ? text : text.replaceAll(`'${each}'`, () => `'${name}***'`);
  }, message.replace(SURPLUS, ".\n"));
}

/** Whether the word is a flag, variable or key that holds a secret, even with one typing mistake. */
function namesSecret(word: string): boolean {
  const name = word.replace(/^.*democracy_|[-_]/giu, "").toLowerCase();
  return ["secret", "resigntoken"].some((each) => editDistance(name, each) <= 1);
}

/**
 * A word before `=` or `:`. A colon counts only if the text looks like a setting: white space stands before the word or
 * after the colon, or the word is a flag or one of our variables. That spares a job's name such as `secret:rotate`, and
 * the host of a URL.
 */
const NAME_AND_SEPARATOR = /(?<![\w-])([\w-]+) ?(?:=|:(?=\s)|(?<=(?:\s|--|DEMOCRACY_)[\w-]+ ?):)/gu;

/** Replaces everything after the name of a secret and its `=` or `:`. Where the secret ends cannot be known. */
function cutAtSecret(text: string): string {
  // A message quotes a line break as `\n`. Two spaces in its place keep the positions, and the `n` out of the word.
  const spaced = text.replaceAll(/\\[nt]/gu, "  ");
  const found = spaced.matchAll(NAME_AND_SEPARATOR).find(([, word = ""]) => namesSecret(word));
  return found === undefined ? text : `${text.slice(0, found.index + found[0].length)}***`;
}

/**
 * Masks a secret that has become part of another value, which the message shows in double quotes. That happens if a
 * line of the file is indented by mistake, or a flag without its value takes the next flag.
 */
export function withoutQuotedSecrets(message: string): string {
  return message.replace(/((?:got )?)"((?:[^"\\\n]|\\.)*)"/gu, (_, got: string, quoted: string) => {
    const [flag] = FLAG_BEFORE_SECRET.exec(quoted) ?? [];
    // A refused value is read with the "got " before it, so that `secret:VALUE` counts as a setting there.
    return `${got}"${flag === undefined ? cutAtSecret(got + quoted).slice(got.length) : `${flag}***`}"`;
  });
}

/**
 * Returns the command of `exec` for the log, without passwords and secrets. If the dashes of `--secret=VALUE` are
 * forgotten, `exec` takes that word as the start of its command.
 */
export function commandLineOf(command: readonly string[]): string {
  return command.map((word) => withoutPasswords(/^\S+=/u.test(word) ? cutAtSecret(word) : word)).join(" ");
}
