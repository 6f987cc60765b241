/** Which pools the witness copies under Datadog's tracer. Both are stand-ins here, and real in `agents/`. */

import { assertEquals } from "@std/assert";
import { channel } from "node:diagnostics_channel";
import { isPgPool } from "../../src/witness/postgres/pg_pool.ts";

const ACQUIRE = channel("democracy:test:acquire");

/** Returns a new `pg.Pool`, which extends the class of `pg-pool`. */
function poolClass() {
  class Pool {
    options = { max: 10 };
    Client = class {
      unref() {}
    };
    connect() {}
    newClient() {}
  }
  return class BoundPool extends Pool {};
}

/** Wraps `target.connect` as the tracer does. */
function traced(target) {
  const { connect } = target;
  function wrapper() {
    if (ACQUIRE.hasSubscribers) ACQUIRE.publish(this);
    return connect.call(this);
  }
  target.connect = Object.defineProperty(wrapper, "name", { value: connect.name });
  return target;
}

function tracedPoolClass() {
  return traced(poolClass().prototype).constructor;
}

function loadTracer(): Disposable {
  Reflect.set(globalThis, "_ddtrace", {});
  return { [Symbol.dispose]: () => void Reflect.deleteProperty(globalThis, "_ddtrace") };
}

Deno.test("under Datadog's tracer, a pool is copied, also one of a subclass", () => {
  using _tracer = loadTracer();
  const Pool = tracedPoolClass();
  class AppPool extends Pool {}
  assertEquals([new Pool(), new AppPool(), new (poolClass())()].map(isPgPool), [true, true, true]);
});

Deno.test("without the tracer, a pool with the same wrapper is shared", () => {
  assertEquals(isPgPool(new (tracedPoolClass())()), false);
});

const PATCHED_POOLS = {
  "connect on the instance": () => traced(new (tracedPoolClass())()),
  "connect in a subclass"() {
    class AppPool extends tracedPoolClass() {}
    traced(AppPool.prototype);
    return new AppPool();
  },
  "connect in a subclass of pg-pool"() {
    class AppPool extends Object.getPrototypeOf(tracedPoolClass()) {}
    traced(AppPool.prototype);
    return new AppPool();
  },
  "connect of pg.Pool after the tracer"() {
    const Pool = tracedPoolClass();
    Pool.prototype.connect = function connect() {};
    return new Pool();
  },
  "connect of pg.Pool before the tracer"() {
    const Pool = poolClass();
    Pool.prototype.connect = function () {};
    traced(Pool.prototype);
    return new Pool();
  },
  "newClient": () => Object.assign(new (tracedPoolClass())(), { newClient() {} }),
};

for (const [what, create] of Object.entries(PATCHED_POOLS)) {
  Deno.test(`under the tracer, a pool is shared if the application has replaced ${what}`, () => {
    using _tracer = loadTracer();
    assertEquals(isPgPool(create()), false);
  });
}
