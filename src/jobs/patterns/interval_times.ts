/**
 * The times of an interval such as `@every 90m`.
 *
 * @module
 */

import { invalid } from "../options.ts";
import { intervalIn } from "./interval_text.ts";
import type { Times } from "./times.ts";

/** Ten years, which keeps every firing within the range of a Date. */
const MOST_INTERVAL_DAYS = 3660;

/**
 * Returns the multiples of an interval since the Unix epoch, on which members agree without a record. Throws a TypeError
 * or a RangeError.
 */
export function intervalTimes(body: string): Times {
  const length = intervalIn(body);
  if (length === undefined) {
    throw invalid("pattern", 'an interval in s, m, h or d, such as "@every 90m" or "@every 1h30m"', body);
  }
  if (length < 1000 || length > MOST_INTERVAL_DAYS * 86_400_000) {
    throw invalid("pattern", `an interval from 1s to ${MOST_INTERVAL_DAYS}d`, body, RangeError);
  }
  if (length % 1000 !== 0) throw invalid("pattern", "an interval of whole seconds", body, RangeError);
  return {
    after: (time) => (Math.floor(time / length) + 1) * length,
    before: (time, count) => count > 0 ? (Math.ceil(time / length) - count) * length : undefined,
  };
}
