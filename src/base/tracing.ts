/**
 * Keeps this library's own I/O out of the application's traces.
 *
 * Every copy of `@opentelemetry/api` 1.x registers the application's SDK under one global symbol. This module reads
 * that symbol, so it needs no dependency on OpenTelemetry.
 *
 * @module
 */

/** OpenTelemetry's `Context`. */
export interface TraceContext {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): TraceContext;
  deleteValue(key: symbol): TraceContext;
}

/** What an SDK has registered. */
interface Telemetry {
  readonly context?: { active(): TraceContext; with<Result>(context: TraceContext, act: () => Result): Result };
  readonly trace?: unknown;
  readonly metrics?: { getMeter(name: string): object };
}

/** The key of a context's span. */
export const ACTIVE_SPAN: symbol = Symbol.for("OpenTelemetry Context Key SPAN");
const TELEMETRY = Symbol.for("opentelemetry.js.api.1");
const SUPPRESS_TRACING = Symbol.for("OpenTelemetry SDK Context Key SUPPRESS_TRACING");
/** The key under which a context that suppresses tracing keeps the application's original context. */
const OUTER_CONTEXT = Symbol.for("@polis/democracy/outer-context");

const SPAN_METHODS = "addEvent addLink addLinks end recordException setAttribute setAttributes setStatus updateName";

/** Returns what the SDK has registered. Do not cache the result, because the SDK may start after the member. */
export function telemetry(): Telemetry {
  return Reflect.get(globalThis, TELEMETRY) ?? {};
}

/**
 * Calls `act` with tracing suppressed until its promise settles. A socket or timer that `act` creates inherits the
 * suppressing context, and may later serve the application, as a pooled connection does. So once the promise has
 * settled, that context behaves like the original one again.
 */
export function untraced<Result>(act: () => Result): Result {
  if (telemetry().context === undefined) return act();
  let isOver = false;
  let result: Result | undefined;
  const end = (): void => void (isOver = true);
  try {
    result = suppressing(act, () => isOver);
    return result;
  } finally {
    Promise.resolve(result).then(end, end);
  }
}

/** Like {@linkcode untraced}, but the suppression never ends. Use it for a client that only this library uses. */
export function neverTraced<Result>(act: () => Result): Result {
  return suppressing(act, () => false);
}

/**
 * Wraps `act` so that it runs with tracing restored, even if it is called inside {@linkcode untraced}. Use it for
 * callbacks that run the application's code.
 */
export function retraced<Values extends unknown[]>(act: (...values: Values) => void): (...values: Values) => void {
  return (...values) => {
    const { context } = telemetry();
    return context === undefined ? act(...values) : context.with(outerOf(context.active()), () => act(...values));
  };
}

/** Returns a context without this module's suppression. */
export function outerOf(context: TraceContext): TraceContext {
  return context.getValue(OUTER_CONTEXT) as TraceContext | undefined ?? context;
}

function suppressing<Result>(act: () => Result, isOver: () => boolean): Result {
  const { context } = telemetry();
  if (context === undefined) return act();
  const outer = outerOf(context.active());
  const expiring = (inner: TraceContext): TraceContext => ({
    getValue: (key) => key === OUTER_CONTEXT ? outer : (isOver() ? outer : inner).getValue(key),
    setValue: (key, value) => isOver() ? outer.setValue(key, value) : expiring(inner.setValue(key, value)),
    deleteValue: (key) => isOver() ? outer.deleteValue(key) : expiring(inner.deleteValue(key)),
  });
  return context.with(expiring(outer.setValue(SUPPRESS_TRACING, true).setValue(ACTIVE_SPAN, unsampledSpan())), act);
}

/**
 * Returns a span that is not sampled, to be the parent of any span in a suppressing context. It is needed for two
 * reasons. Deno's tracer ignores `SUPPRESS_TRACING`, but can drop the children of an unsampled span. And the
 * instrumentation of `pg` keeps a context across the wait for a pooled connection only if the context has a span.
 */
function unsampledSpan(): object {
  let traceId: string | undefined;
  const span: Record<string, () => unknown> = {
    isRecording: () => false,
    spanContext(): object {
      traceId ??= crypto.randomUUID().replaceAll("-", "");
      return { traceId, spanId: traceId.slice(16), traceFlags: 0 };
    },
  };
  for (const method of SPAN_METHODS.split(" ")) span[method] = (): object => span;
  return span;
}
