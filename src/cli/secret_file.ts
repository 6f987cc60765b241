/**
 * Rotation of secrets by editing their file.
 *
 * @module
 */

import { statSync } from "node:fs";
import { setInterval } from "node:timers";
import type { Democracy } from "../democracy.ts";
import { secretsOfFile } from "../options/secret_text.ts";
import { complain, complainOf } from "./terminal.ts";

/** The polling interval in ms. Polling also notices the swapped symlinks of a Kubernetes volume. */
const POLL = 500;

/** Applies each change of the file for as long as the process runs. `initial` is what the member started with. */
export function followSecretFile(path: string, initial: unknown, democracy: Democracy): void {
  // A pipe can be read only once.
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return;
  let handled = JSON.stringify(initial);
  let previous = handled;
  setInterval(() => {
    const secret = readOrError(path);
    const content = secret instanceof Error ? secret.message : JSON.stringify(secret);
    // Require two equal reads, so that a half-written file is not applied.
    const isStable = content === previous;
    previous = content;
    if (!isStable || content === handled) return;
    handled = content;
    applySecrets(secret, democracy).then(
      () => complain(`Loaded the secrets in ${path}`),
      (error) => complainOf(error, "Keeping the secrets in use"),
    );
  }, POLL).unref();
}

function readOrError(path: string): (string | null)[] | Error {
  try {
    return secretsOfFile(path);
  } catch (error) {
    return error as Error;
  }
}

async function applySecrets(secret: (string | null)[] | Error, democracy: Democracy): Promise<void> {
  if (secret instanceof Error) throw secret;
  await democracy.update({ secret });
}
