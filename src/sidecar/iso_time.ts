/**
 * Times as the sidecar's JSON has them.
 *
 * @module
 */

/** Formats Unix ms as ISO 8601. A time that no Date can hold becomes null. */
export function timeOf(at: number | null): string | null {
  return at === null ? null : new Date(at).toJSON();
}

/** Parses the result of {@linkcode timeOf}. */
export function unixTimeOf(text: string | null): number | null {
  return text === null ? null : Date.parse(text);
}
