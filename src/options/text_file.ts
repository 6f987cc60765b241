/**
 * Reads the files that people write: configurations and secrets.
 *
 * @module
 */

import { legacyHookDecode } from "@exodus/bytes/encoding-lite.js";
import { builtin } from "../base/builtin.ts";
import { codeOf } from "../base/error_code.ts";
import { readAtMost } from "../base/read_at_most.ts";
import { describe } from "../base/errors.ts";
import { BOUNDS } from "../base/limits.ts";
import { isUrlWithPassword } from "../base/passwords.ts";
import { missingNodeFlag } from "../base/permission.ts";
import { cleaned } from "../base/typed_text.ts";

/** Returns the path without quotes and white space around it, unless a file really has that name. */
export function pathAsMeant(typed: string): string {
  const path = cleaned(typed);
  return path === typed || builtin("node:fs").existsSync(typed) ? typed : path;
}

/**
 * Reads a file as UTF-8, or as UTF-16 if its byte order mark says so. `what` names the file in errors.
 *
 * @throws {TypeError} If it is unreadable or too large. The message never includes its contents.
 */
export function textOfFile(path: string, what: string): string {
  if (isUrlWithPassword(path)) throw new TypeError(`Cannot read ${what} ${describe(path)}: it is a URL, not a path`);
  const failed = `Cannot read ${what} ${path === cleaned(path) ? path : describe(path)}`;
  let read: Uint8Array | undefined;
  try {
    read = readAtMost(path, BOUNDS.maxSettingsFileBytes);
  } catch (error) {
    const flag = missingNodeFlag(error);
    const reason = flag === undefined ? codeOf(error) ?? error : `Node needs ${flag} for it`;
    throw new TypeError(`${failed}: ${reason}`, { cause: error });
  }
  if (read === undefined) {
    throw new TypeError(
      `${failed}: it exceeds the limit of ${BOUNDS.maxSettingsFileBytes / 1024} KiB; check the path`,
    );
  }
  // The Encoding Standard's "decode". Invalid bytes become U+FFFD and are no error, because a secret may be binary.
  return legacyHookDecode(read);
}
