/**
 * Keeps passwords out of messages.
 *
 * @module
 */

import { UsageError } from "./usage_error.ts";

/** Digits before a slash or a space are a port. The bounds keep the search linear. */
const PASSWORD_IN_URL = /(:\/\/[^\s:/[]*:)(?!\d+[/\s])(?:\S{0,8192}|[^/@]{0,8192})@/gu;
const PASSWORD_PARAMETER = /(password=)(?:'[^']*'|"[^"]*"|[^&\s]+)/giu;

/** Masks by position. To mask a password's text wherever it occurs would reveal one that is also a name or a word. */
export function withoutPasswords(text: string): string {
  return text.replace(PASSWORD_PARAMETER, "$1***").replace(PASSWORD_IN_URL, "$1***@");
}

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

/** Masks the arguments in one of Commander's messages that may be a URL, or a piece of one that a space has cut off. */
export function withoutLogins(message: string, args: readonly string[]): string {
  return args.map((each) => each.replace(/^--[\w-]+=/u, ""))
    .filter((each) => /@|:\/\/|password=/iu.test(each))
    .sort((one, other) => other.length - one.length)
    .reduce((text, each) => text.replaceAll(each, "***"), message);
}
