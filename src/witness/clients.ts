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

/** Creates the error for an argument that is neither a URL nor a usable client. */
export function clientError(adapter: string, wanted: string, given: unknown): TypeError {
  const got = hasMethods(given, "then") ? "a promise; await it first" : describe(given);
  return new TypeError(`${adapter}() takes a URL, ${wanted}, got ${got}. A URL works beside any other client or ORM`);
}

/** Returns the text of a reply, which a client may be set to deliver as bytes. */
export function replyText(value: unknown): string {
  if (typeof value === "string") return value;
  if (ArrayBuffer.isView(value)) return REPLY_DECODER.decode(value as Uint8Array);
  throw new TypeError(`the client returned ${describe(value)} in place of a text`);
}

/**
 * Returns the most basic class in the prototype chain of `value` that defines `method`. That is the driver's own class
 * and not the application's subclass, whose constructor may take other arguments.
 */
export function driverClassOf<Class>(value: unknown, method: string): Class | undefined {
  const prototype = Object.getPrototypeOf(value);
  if (prototype === null) return undefined;
  return driverClassOf(prototype, method) ?? (Object.hasOwn(prototype, method) ? prototype.constructor : undefined);
}
