/**
 * The OpenTelemetry span of a run.
 *
 * @module
 */

import { ACTIVE_SPAN, telemetry, type TraceContext } from "../../base/tracing.ts";
import { isError } from "../../base/error_code.ts";
import type { RunInfo } from "../records/record.ts";
import { CancelledRun } from "../context.ts";
import type { Job } from "./job.ts";

interface TraceSpan {
  setAttribute(name: string, value: string): unknown;
  setStatus(status: { readonly code: number; readonly message?: string }): unknown;
  recordException(error: Error): void;
  end(): void;
}

interface TracerProvider {
  getTracer(name: string): { startSpan(name: string, options: object, context: TraceContext): TraceSpan };
}

const STATUS_ERROR = 2;

/**
 * Calls `perform` in a new span, if the application has an OpenTelemetry SDK. The span has no parent, because a run may
 * begin days after the request that declared its job. `perform` can end the span early through `onLost`, because a span
 * is exported only when it ends, and aborted work may hang for ever.
 */
export function inRunSpan<Result extends { readonly last: RunInfo; readonly err: unknown }>(
  { name, host }: Job,
  { at, attempt, token }: RunInfo,
  perform: (onLost?: (error: string) => void) => Promise<Result>,
): Promise<Result> {
  const { context, trace } = telemetry();
  if (context === undefined || trace === undefined) return perform();
  const attributes = {
    "democracy.cluster": host.settings.cluster,
    "democracy.job": name,
    "democracy.job.attempt": attempt,
    "democracy.token": token,
    ...at !== null && { "democracy.job.at": new Date(at).toISOString() },
  };
  const outer = context.active();
  const tracer = (trace as TracerProvider).getTracer("@polis/democracy");
  const span = safely(() => tracer.startSpan(`job ${name}`, { root: true, attributes }, outer));
  if (span === undefined) return perform();
  let hasEnded = false;
  const end = (outcome: string, error: string | null, err?: unknown): void => {
    if (hasEnded) return;
    hasEnded = true;
    if (isError(err)) safely(() => span.recordException(err));
    span.setAttribute("democracy.job.outcome", outcome);
    if (error !== null) span.setStatus({ code: STATUS_ERROR, message: error });
    safely(() => span.end());
  };
  return context.with(outer.setValue(ACTIVE_SPAN, span), () => perform((error) => end("lost", error))).then(
    (ending) => {
      if (ending.err instanceof CancelledRun) end(ending.last.outcome, null);
      else end(ending.last.outcome, ending.last.error, ending.err);
      return ending;
    },
  );
}

/** Ignores errors of the SDK, which rethrows those of samplers and span processors. The run must still be recorded. */
function safely<Result>(act: () => Result): Result | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}
