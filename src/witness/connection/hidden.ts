/**
 * Wraps a record so that a driver sends its text, but a tracer that prints the call's arguments shows `HIDDEN`. The
 * cluster's record may hold its key, and not every tracer can be told to skip a call.
 *
 * @module
 */

import { Buffer } from "node:buffer";

/** What a tracer shows in place of a record. */
export const HIDDEN = "(hidden)";

/**
 * For Redis. Both drivers write a Buffer's bytes to the socket, but convert each argument of EVAL to a string for their
 * diagnostics channels, as the instrumentations of older drivers do too.
 */
export function hiddenBytes(text: string): Uint8Array {
  return Object.assign(Buffer.from(text), { toString: hide, toJSON: hide });
}

/** For MongoDB, whose driver sends what `toBSON` returns. Datadog's tracer prints a command's filter as JSON. */
export function hiddenString(text: string): object {
  return { toBSON: (): string => text, toJSON: hide };
}

function hide(): string {
  return HIDDEN;
}
