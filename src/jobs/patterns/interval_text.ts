/**
 * Reads the length of an interval such as `@every 90m`.
 *
 * @module
 */

import { millisecondsIn } from "../../base/duration_text.ts";

/** Whether a line is meant as an interval, be it valid or not. */
export function isInterval(body: string): boolean {
  return /^@every/iu.test(body);
}

/** Returns an interval's length in ms, or undefined if it is not a duration with a unit. */
export function intervalIn(body: string): number | undefined {
  // A bare number is ms elsewhere in the library, but seconds or minutes in other schedulers.
  const text = /^@every (.*[a-z])$/iu.exec(body)?.[1];
  if (text === undefined) return undefined;
  const inHours = text.replaceAll(/([\d.]+) ?(?:days?|d)(?![a-z])/giu, (_, days) => `${Number(days) * 24}h`);
  const length = millisecondsIn(inHours);
  // In floating point, 1.1h is not a whole number of ms.
  return length === undefined ? undefined : Math.round(length * 1000) / 1000;
}
