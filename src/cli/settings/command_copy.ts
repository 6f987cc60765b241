/**
 * Recognizes a copy of the command line that holds a secret of a store's URL.
 *
 * @module
 */

import { isStoreUrl, secretsOfUrl } from "../../witness/connection/kinds.ts";
import { decoded, type StoreUrl } from "../../witness/connection/store_url.ts";

const BEFORE_STORE = /(?:--|DEMOCRACY_)(?:witness|store)[\s="'\\]+/giu;

/**
 * Whether the text is a command line that passes this URL, with one of its secrets, as the witness or the store. npm
 * and sudo put a copy of the command line into an environment variable, which a child process must not inherit.
 */
export function isCommandWith(text: string, url: StoreUrl): boolean {
  const start = text.matchAll(BEFORE_STORE).find((flag) => isStoreUrl(text.slice(flag.index + flag[0].length)))
    ?.index;
  if (start === undefined) return false;
  const unquoted = (part: string): string => part.replace(/["'\\]/gu, "");
  const typed = text.slice(start);
  const spellings = [typed, typed.replaceAll("+", " ")].flatMap((
    each,
  ) => [each, each.replace(/(?:%[\da-f]{2})+/giu, decoded)]).map(unquoted);
  const has = (part: string): boolean => spellings.some((each) => each.includes(unquoted(part)));
  return has(url.host) && secretsOfUrl(url).some((each) => has(`:${each}@`) || has(`=${each}`));
}
