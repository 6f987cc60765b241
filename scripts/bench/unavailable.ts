/**
 * The error that skips a measurement.
 *
 * @module
 */

/** This machine lacks a prerequisite of a measurement. */
export class UnavailableError extends Error {
  override name = "UnavailableError";
}
