/**
 * Builds the error for a failed call. It names the server and a remedy, and never contains the password.
 *
 * @module
 */

import { withoutPasswords } from "../../base/passwords.ts";
import { isError } from "../../base/error_code.ts";
import type { StoreKind } from "./kind.ts";
import { STORE_KINDS, titleOf } from "./kinds.ts";
import { reasonOf } from "./reason.ts";
import type { StoreUrl } from "./store_url.ts";

/** The part of a Redis error that quotes an unknown command's arguments. With AUTH or HELLO, they hold the password. */
const QUOTED_ARGUMENTS = /, with args beginning with:.*/su;
/** Where a driver's error keeps the command, the client or the URL that has the password. */
const LOGIN_FIELDS = ["command", "client", "input"];

/**
 * Returns the error for a failed call. Its cause is the driver's error, stripped of anything that may hold the
 * password.
 */
export function storeFailure(url: StoreUrl, cause: unknown): Error {
  const reason = masked(reasonOf(cause));
  const remedy = STORE_KINDS[url.kind].remedy?.(url, reason);
  withoutLogin(cause);
  return new Error(`${titleOf(url)}: ${remedy === undefined ? reason : `${reason.replace(/\.$/u, "")}; ${remedy}`}`, {
    cause,
  });
}

/** Removes whatever may hold the password from a driver's error and its causes. Returns that error. */
export function withoutLogin(error: unknown): unknown {
  for (let each = error, depth = 0; Object(each) === each && depth < 8; each = Object(each).cause, depth++) {
    removeLogin(Object(each));
  }
  return error;
}

/** Whether an error, or one of its causes, is a refusal that retrying cannot cure, such as a wrong password. */
export function isDeniedBy(kind: StoreKind, error: unknown): boolean {
  return isError(error) && (kind.isDenial(error) || isDeniedBy(kind, error.cause));
}

function masked(text: string): string {
  return withoutPasswords(text.replace(QUOTED_ARGUMENTS, ""));
}

function removeLogin(error: Record<string, unknown>): void {
  for (const field of LOGIN_FIELDS) Reflect.deleteProperty(error, field);
  for (const field of ["stack", "message"]) {
    const text = error[field];
    if (typeof text === "string" && masked(text) !== text) Reflect.set(error, field, masked(text));
  }
}
