/**
 * Suppresses tracing in the monitoring agents that do not read OpenTelemetry's context.
 *
 * Neither has a public way to do that without an import of the application's own copy. So this module sets the private
 * flags with which they skip their own requests, and does nothing if it does not find them. The nightly tests in
 * `tests/witness/agents` hold it to the latest releases.
 *
 * @module
 */

/** Calls `act` in an async context in which one tracer records nothing, until `isOver` returns true. */
export type Suppressor = <Result>(act: () => Result, isOver: () => boolean) => Result;

interface SentryScope {
  clone(): SentryScope;
  getScopeData(): { readonly sdkProcessingMetadata?: object };
}

/** Sentry's strategy for async contexts. */
interface SentryContexts {
  getCurrentScope(): SentryScope;
  withSetScope<Result>(scope: SentryScope, act: () => Result): Result;
}

interface DatadogTracer {
  scope(): { activate<Result>(span: null, act: () => Result): Result };
  startSpan(name: string): { readonly _store?: object };
}

/** Returns a suppressor for each agent that is loaded. Do not cache them, because an agent may start after the member. */
export function agentSuppressors(): Suppressor[] {
  // This global has an entry for each loaded version of Sentry.
  const sentries = Object.values(Reflect.get(globalThis, "__SENTRY__") ?? {}).map((entry) => Object(entry).acs);
  const datadog = Reflect.get(globalThis, "_ddtrace");
  return [
    ...sentries.filter((contexts) => contexts?.withSetScope && contexts.getCurrentScope).map(sentrySuppressor),
    ...datadog?.scope && datadog.startSpan ? [datadogSuppressor(datadog)] : [],
  ];
}

function sentrySuppressor(contexts: SentryContexts): Suppressor {
  return (act, isOver) => {
    const outer = contexts.getCurrentScope();
    // Sentry clones the scope for each span. A stored flag, as `Sentry.suppressTracing` sets it, would never leave those
    // clones. So the scope and its clones add the flag whenever they are read.
    const expiring = (scope: SentryScope): SentryScope => {
      const [clone, getScopeData] = [scope.clone.bind(scope), scope.getScopeData.bind(scope)];
      scope.clone = () => isOver() ? outer.clone() : expiring(clone());
      scope.getScopeData = () => {
        const data = getScopeData();
        const sdkProcessingMetadata = { ...data.sdkProcessingMetadata, __SENTRY_SUPPRESS_TRACING__: true };
        return isOver() ? data : { ...data, sdkProcessingMetadata };
      };
      return scope;
    };
    return contexts.withSetScope(expiring(outer.clone()), act);
  };
}

function datadogSuppressor(tracer: DatadogTracer): Suppressor {
  return (act, isOver) =>
    tracer.scope().activate(null, () => {
      // `activate` has made a new store for this context, which only a span reveals. The span never ends, so is not sent.
      const store = tracer.startSpan("untraced")._store;
      if (store) Reflect.defineProperty(store, "noop", { enumerable: true, configurable: true, get: () => !isOver() });
      return act();
    });
}
