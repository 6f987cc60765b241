/**
 * Keeps this library's own I/O out of the application's traces.
 *
 * It finds an OpenTelemetry SDK where every copy of `@opentelemetry/api` 1.x does, so nothing is loaded for it.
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
}

/** The key of a context's span. */
export const ACTIVE_SPAN: symbol = Symbol.for("OpenTelemetry Context Key SPAN");
const TELEMETRY = Symbol.for("opentelemetry.js.api.1");
const SUPPRESS_TRACING = Symbol.for("OpenTelemetry SDK Context Key SUPPRESS_TRACING");
/** The key of the context that a suppression has replaced. */
const OUTER_CONTEXT = Symbol.for("@polis/democracy/outer-context");

const SPAN_METHODS = "addEvent addLink addLinks end recordException setAttribute setAttributes setStatus updateName";

/** Returns the SDK's parts. It may start after the member, so they must not be kept. */
export function telemetry(): Telemetry {
  return Reflect.get(globalThis, TELEMETRY) ?? {};
}

/**
 * Calls `act`, which makes no spans until its promise settles. A socket or a timer keeps the context in which it began,
 * and may serve the application later, so the suppression ends then for those too.
 */
export function untraced<Result>(act: () => Result): Result {
  if (telemetry().context === undefined) return act();
  let [isOver, result] = [false, undefined as Result];
  const end = (): void => void (isOver = true);
  try {
    return result = suppressing(act, () => isOver);
  } finally {
    Promise.resolve(result).then(end, end);
  }
}

/** As {@linkcode untraced}, without an end. It is for a client of our own that works in the background. */
export function neverTraced<Result>(act: () => Result): Result {
  return suppressing(act, () => false);
}

/** Returns `act`, freed from its caller's suppression. It is for a function that leads to the application's code. */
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
 * Deno's tracer ignores the suppression, but can follow a parent that is not sampled. And the instrumentation of `pg`
 * carries a context through a pool's queue only if it has a span.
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
