/**
 * Rotation of secrets by editing their file.
 *
 * @module
 */

import { clearInterval, setInterval } from "node:timers";
import { builtin } from "../base/builtin.ts";
import { onAbort } from "../base/abort.ts";
import { isError } from "../base/error_code.ts";
import type { SecretFollower } from "./secret_source.ts";
import { secretsOfFile } from "./secret_text.ts";

/** The polling interval in ms. Polling also notices the swapped symlinks of a Kubernetes volume. */
const POLL = 500;

/** Applies each change of the file until the follower stops. `initial` is what the member started with. */
export function followSecretFile(path: string, initial: unknown, follower: SecretFollower): void {
  if (isStream(path)) return;
  let handled = JSON.stringify(initial);
  let previous = handled;
  let hasFailed = false;
  const timer = setInterval(() => {
    const secret = readOrError(path);
    const content = isError(secret) ? secret.message : JSON.stringify(secret);
    // Require two equal reads, so that a half-written file is not applied.
    const isStable = content === previous;
    previous = content;
    if (!isStable || content === handled) return;
    handled = content;
    applySecrets(secret, follower).then(
      () => {
        follower.log("info", hasFailed ? "secrets-recovered" : "secrets-loaded", `Loaded the secrets in ${path}`, {
          path,
        });
        hasFailed = false;
      },
      (err) => {
        hasFailed = true;
        follower.log("warn", "secrets-failed", "Keeping the secrets in use", { path, err });
      },
    );
  }, POLL).unref();
  if (follower.signal !== undefined) onAbort(follower.signal, () => clearInterval(timer));
}

/** Whether the path is a pipe or a device, which can be read only once. */
function isStream(path: string): boolean {
  try {
    return !builtin("node:fs").statSync(path).isFile();
  } catch {
    // The file may come back. Until then, polling reports the error.
    return false;
  }
}

function readOrError(path: string): (string | null)[] | Error {
  try {
    return secretsOfFile(path);
  } catch (error) {
    return error as Error;
  }
}

async function applySecrets(secret: (string | null)[] | Error, follower: SecretFollower): Promise<void> {
  if (isError(secret)) throw secret;
  await follower.update({ secret });
}
