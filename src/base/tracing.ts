/**
 * Keeps this library's own I/O out of the application's traces.
 *
 * Every copy of `@opentelemetry/api` 1.x registers the application's SDK under one global symbol. This module reads
 * that symbol, so it needs no dependency on OpenTelemetry. `agents.ts` has the tracers that ignore OpenTelemetry.
 *
 * @module
 */

import type { AsyncLocalStorage } from "node:async_hooks";
import { agentSuppressors, type Suppressor } from "./agents.ts";
import { builtin } from "./builtin.ts";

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

/** One call of {@linkcode untraced} or {@linkcode neverTraced}. */
interface Suppression {
  isOver(): boolean;
  /** Calls `act` in the async context in which the suppression began. */
  outside<Result>(act: () => Result): Result;
}

/** The key of a context's span. */
export const ACTIVE_SPAN: symbol = Symbol.for("OpenTelemetry Context Key SPAN");
const TELEMETRY = Symbol.for("opentelemetry.js.api.1");
const SUPPRESS_TRACING = Symbol.for("OpenTelemetry SDK Context Key SUPPRESS_TRACING");
/** The global that holds the current `Suppression` for all copies of this module. It exists only beside a tracer. */
const SUPPRESSIONS = Symbol.for("@polis/democracy/suppressions");

const SPAN_METHODS = "addEvent addLink addLinks end recordException setAttribute setAttributes setStatus updateName";

/** Returns what the SDK has registered. Do not cache the result, because the SDK may start after the member. */
export function telemetry(): Telemetry {
  return Reflect.get(globalThis, TELEMETRY) ?? {};
}

/**
 * Calls `act` with tracing suppressed until its promise settles. A socket or timer that `act` creates inherits the
 * suppressing context, and may later serve the application, as a pooled connection does. So once the promise has
 * settled, that context is traced again.
 */
export function untraced<Result>(act: () => Result): Result {
  const suppressors = presentSuppressors();
  if (suppressors.length === 0) return act();
  let isOver = false;
  let result: Result | undefined;
  const end = (): void => void (isOver = true);
  try {
    result = suppressing(suppressors, act, () => isOver);
    return result;
  } finally {
    Promise.resolve(result).then(end, end);
  }
}

/** Like {@linkcode untraced}, but the suppression never ends. Use it for a client that only this library uses. */
export function neverTraced<Result>(act: () => Result): Result {
  const suppressors = presentSuppressors();
  return suppressors.length === 0 ? act() : suppressing(suppressors, act, () => false);
}

/**
 * Wraps `act` so that it runs with tracing restored, even if it is called inside {@linkcode untraced}. Use it for
 * callbacks that run the application's code.
 */
export function retraced<Values extends unknown[], Result>(
  act: (...values: Values) => Result,
): (...values: Values) => Result {
  return (...values) => {
    const current = suppressions()?.getStore();
    return current === undefined || current.isOver() ? act(...values) : current.outside(() => act(...values));
  };
}

function suppressions(): AsyncLocalStorage<Suppression> | undefined {
  return Reflect.get(globalThis, SUPPRESSIONS);
}

function presentSuppressors(): Suppressor[] {
  const { context } = telemetry();
  // Sentry may keep its scopes in OpenTelemetry's context, so that context has to be set first.
  return [...context === undefined ? [] : [openTelemetrySuppressor(context)], ...agentSuppressors()];
}

function suppressing<Result>(suppressors: readonly Suppressor[], act: () => Result, isOver: () => boolean): Result {
  const { AsyncLocalStorage } = builtin("node:async_hooks");
  const storage = suppressions() ?? new AsyncLocalStorage<Suppression>();
  Reflect.set(globalThis, SUPPRESSIONS, storage);
  const suppressed = suppressors.reduceRight((inner, suppress) => () => suppress(inner, isOver), act);
  const begin = (): Result => storage.run({ isOver, outside: AsyncLocalStorage.snapshot() }, suppressed);
  // One call often starts the next. Leave the earlier call's context first, or the contexts would form an endless chain.
  const earlier = storage.getStore();
  return earlier === undefined ? begin() : earlier.outside(begin);
}

function openTelemetrySuppressor(context: NonNullable<Telemetry["context"]>): Suppressor {
  return (act, isOver) => {
    const outer = context.active();
    const expiring = (inner: TraceContext): TraceContext => ({
      getValue: (key) => (isOver() ? outer : inner).getValue(key),
      setValue: (key, value) => isOver() ? outer.setValue(key, value) : expiring(inner.setValue(key, value)),
      deleteValue: (key) => isOver() ? outer.deleteValue(key) : expiring(inner.deleteValue(key)),
    });
    return context.with(expiring(outer.setValue(SUPPRESS_TRACING, true).setValue(ACTIVE_SPAN, unsampledSpan())), act);
  };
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
