/**
 * Inspects clients and their replies, whose libraries this package does not import.
 *
 * @module
 */

import { describe } from "../base/errors.ts";

const REPLY_DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

/** Whether `value` has all these methods. */
export function hasMethods(value: unknown, ...names: readonly string[]): boolean {
  return names.every((name) => typeof Object(value)[name] === "function");
}

/** Creates the error for an argument that is no client. It never quotes a text, because a URL may hold a password. */
export function clientError(adapter: string, wanted: string, given: unknown): TypeError {
  const isUrl = typeof given === "string" || given instanceof URL;
  const got = isUrl
    ? "a text or URL; create the client from it first"
    : hasMethods(given, "then")
    ? "a promise; await it first"
    : describe(given);
  return new TypeError(`${adapter}() takes ${wanted}, got ${got}`);
}

/** Returns the text of a reply, which a client may be set to deliver as bytes. */
export function replyText(value: unknown): string {
  if (typeof value === "string") return value;
  if (ArrayBuffer.isView(value)) return REPLY_DECODER.decode(value as Uint8Array);
  throw new TypeError(`the client returned ${describe(value)} in place of a text`);
}
