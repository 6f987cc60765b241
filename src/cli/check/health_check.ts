/**
 * `--check` and its timing.
 *
 * @module
 */

import { LinkedController } from "../../base/abort.ts";
import { BOUNDS } from "../../base/limits.ts";
import { JOIN } from "../../base/checks.ts";
import { withoutPasswords } from "../../base/passwords.ts";
import { isError } from "../../base/error_code.ts";
import { type Environment, type Values, withoutSecrets } from "../settings/settings.ts";
import { UsageError } from "../errors/usage_error.ts";
import { NotStartedError, type Probe, probeOf } from "./probe.ts";

/** Why a check did not pass. */
export interface CheckFailure {
  /** `unstartable` is a fault of the setup, and not of the application. */
  readonly kind: "failed" | "unstartable";
  readonly reason: string;
}

/** A periodic health check. */
export interface HealthCheck {
  /** The pause between two runs, in ms. */
  readonly interval: number;
  /** Runs it once. Resolves with `undefined` if it passes. */
  run(stop: AbortSignal): Promise<CheckFailure | undefined>;
}

/** Returns the check that the settings describe, if any. Throws a UsageError or a RangeError if one is wrong. */
export function readCheck(values: Values, environment: Environment): HealthCheck | undefined {
  const { check, checkInterval, checkTimeout } = values;
  if (check === undefined) {
    if (checkInterval === undefined && checkTimeout === undefined) return undefined;
    throw new UsageError('"checkInterval" and "checkTimeout" need a "check": set --check to a command or a URL');
  }
  const bounds = { min: 10, max: BOUNDS.maxTimeout, unit: "ms" } as const;
  const interval = JOIN.number("checkInterval", checkInterval ?? 1000, bounds);
  const timeout = JOIN.number("checkTimeout", checkTimeout ?? 5000, bounds);
  const probe = probeOf(String(check), withoutSecrets(environment, values.witness, values.store));
  return { interval, run: (stop) => failureOf(probe, timeout, stop) };
}

async function failureOf(probe: Probe, timeout: number, stop: AbortSignal): Promise<CheckFailure | undefined> {
  using limit = new LinkedController(stop);
  limit.abortAfter(timeout, "The check has timed out");
  try {
    await probe(limit.signal);
    return undefined;
  } catch (error) {
    if (limit.signal.aborted) return { kind: "failed", reason: `no result within ${timeout} ms` };
    return { kind: error instanceof NotStartedError ? "unstartable" : "failed", reason: reasonOf(error) };
  }
}

function reasonOf(error: unknown): string {
  if (!isError(error)) return String(error);
  // `fetch` keeps the reason in the cause.
  return withoutPasswords((isError(error.cause) && error.cause.message) || error.message);
}
