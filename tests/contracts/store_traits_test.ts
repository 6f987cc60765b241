/** Which traits a witness keeps when the application wraps it. */

import { assertEquals } from "@std/assert";
import { kubernetes } from "../../src/kubernetes/mod.ts";
import { traitsOf } from "../../src/contracts/store_traits.ts";
import { postgres } from "../../src/witness/mod.ts";

const POD = {
  POD_NAME: "app-0",
  POD_IP: "127.0.0.1",
  POD_NAMESPACE: "shop",
  DEMOCRACY_SERVICE: "app",
  KUBERNETES_SERVICE_HOST: "127.0.0.1",
  KUBERNETES_SERVICE_PORT: "1",
};
const OF_THE_LEASE = ["isOfOneService", "maxJobs", "maxRetriable", "writesConflict"];

const inPod = () => kubernetes({ environment: POD, witness: true, formerLock: "lease/old" }).witness;
const byUrl = (options) => postgres("postgres://127.0.0.1:1/app", options);
const namesOf = (store) => Object.entries(traitsOf(store)).filter(([, value]) => value).map(([name]) => name).sort();

class Wrapper {
  constructor(inner) {
    this.inner = inner;
  }
  read(...given) {
    return this.inner.read(...given);
  }
  swap(...given) {
    return this.inner.swap(...given);
  }
}

const binding = { get: (inner, name) => typeof inner[name] === "function" ? inner[name].bind(inner) : inner[name] };

/** Each way to wrap a store, and what is left: the traits of its calls, its other traits, and those of the Lease. */
const WRAPPINGS = [
  ["no wrapper", (store) => store, true, true, true],
  ["a spread", (store) => ({ ...store }), true, true, false],
  ["a spread with another read", (store) => ({ ...store, read() {} }), false, true, false],
  ["a spread with another swap", (store) => ({ ...store, swap() {} }), false, true, false],
  ["an assignment to read", (store) => Object.assign(store, { read() {} }), false, true, true],
  ["an heir", (store) => Object.create(store), true, true, true],
  ["a Proxy", (store) => new Proxy(store, {}), true, true, true],
  ["a Proxy that binds the calls", (store) => new Proxy(store, binding), false, true, true],
  ["a class", (store) => new Wrapper(store), false, false, false],
];

for (const [name, wrap, keepsCalls, keepsOthers, keepsLease] of WRAPPINGS) {
  Deno.test(`the traits that are left after ${name}`, () => {
    const expected = (ofCalls, others) => [...keepsCalls ? ofCalls : [], ...keepsOthers ? others : []].sort();
    assertEquals(namesOf(wrap(byUrl())), expected(["hasOwnDeadline", "thread"], ["attach", "isDenial", "location"]));
    assertEquals(
      namesOf(wrap(byUrl({ proofs: false }))),
      expected(["hasOwnDeadline", "thread"], ["attach", "isDenial", "location"]),
    );
    assertEquals(namesOf(wrap(inPod())), expected(["thread"], ["formerLock"]));
    const ofLease = [...OF_THE_LEASE, "isDenial", ...keepsCalls ? ["snapshotOf"] : []].sort();
    assertEquals(namesOf(wrap(inPod().jobs)), keepsLease ? ofLease : []);
  });
}
