/** Suppression in Sentry and Datadog. Both are stand-ins here, and real in `tests/witness/agents`. */

import { assertEquals } from "@std/assert";
import { AsyncLocalStorage } from "node:async_hooks";
import { neverTraced, retraced, untraced } from "../../src/base/tracing.ts";

class Scope {
  clone() {
    return new Scope();
  }

  getScopeData() {
    return { sdkProcessingMetadata: {} };
  }
}

/** Each has its global, tells whether it would trace a call, and runs `act` as its instrumentation of a socket would. */
const AGENTS = {
  Sentry(storage) {
    const acs = { getCurrentScope: () => storage.getStore() ?? new Scope(), withSetScope: storage.run.bind(storage) };
    return {
      global: ["__SENTRY__", { version: "11.0.0", "11.0.0": { acs } }],
      isTraced: () => acs.getCurrentScope().getScopeData().sdkProcessingMetadata.__SENTRY_SUPPRESS_TRACING__ !== true,
      connect: (act) => storage.run(acs.getCurrentScope().clone(), act),
    };
  },
  Datadog(storage) {
    const activate = (span, act) => storage.run({ ...storage.getStore(), span }, act);
    return {
      global: ["_ddtrace", { scope: () => ({ activate }), startSpan: () => ({ _store: storage.getStore() }) }],
      isTraced: () => !storage.getStore()?.noop,
      connect: (act) => act(),
    };
  },
};

function install([name, value]) {
  Reflect.set(globalThis, name, value);
  return { [Symbol.dispose]: () => Reflect.deleteProperty(globalThis, name) };
}

for (const [name, create] of Object.entries(AGENTS)) {
  const { global, isTraced, connect } = create(new AsyncLocalStorage());

  Deno.test(`${name} skips a call, but not its caller, a callback, or a socket that outlives it`, async () => {
    using _ = install(global);
    const call = untraced(async () => {
      await Promise.resolve();
      const socket = connect(() => AsyncLocalStorage.snapshot());
      assertEquals([isTraced(), socket(isTraced), retraced(isTraced)()], [false, false, true]);
      assertEquals(untraced(() => [isTraced(), retraced(isTraced)()]), [false, true]);
      return socket;
    });
    assertEquals(isTraced(), true);
    const socket = await call;
    assertEquals([socket(isTraced), socket(() => untraced(isTraced))], [true, false]);
  });

  Deno.test(`${name} never traces a client of the library's own`, async () => {
    using _ = install(global);
    const socket = await untraced(() => neverTraced(() => Promise.resolve(AsyncLocalStorage.snapshot())));
    assertEquals(socket(isTraced), false);
  });
}

Deno.test("an agent whose private parts have changed does not fail a call", () => {
  const datadog = { scope: () => ({ activate: (_, act) => act() }), startSpan: () => ({}) };
  for (const global of [["__SENTRY__", { "12.0.0": { acs: {} } }], ["_ddtrace", {}], ["_ddtrace", datadog]]) {
    using _ = install(global);
    assertEquals(untraced(() => "answer"), "answer");
  }
});
