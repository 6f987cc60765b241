/**
 * The error for tests that cannot run Kubernetes.
 *
 * @module
 */

/** A required program is missing and cannot be built here. The message is shown to the user. */
export class UnavailableError extends Error {
  override readonly name = "UnavailableError";
}
