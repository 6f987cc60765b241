/**
 * Reads the cluster's secrets from the settings.
 *
 * @module
 */

import { refuseEmptySecret, secretsOfFile } from "../../options/secret_text.ts";
import { UsageError } from "../errors/usage_error.ts";
import type { Environment, Values } from "./settings.ts";

/** Returns the option `secret`, if the settings have one. */
export function readSecrets({ secret, secretFile }: Values, environment: Environment): Values {
  if (secret === undefined && secretFile === undefined) refuseEmptySecret(environment);
  if (secretFile === undefined) return secret === undefined ? {} : { secret };
  if (secret !== undefined) {
    throw new UsageError("Cannot join with both secret and secretFile: put all secrets into the file, one per line");
  }
  return { secret: secretsOfFile(String(secretFile)) };
}
