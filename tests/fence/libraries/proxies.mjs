// Proxies of "the current transaction", as applications inject them. Each is one object, whose target is the shared database.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";

const READS = {
  /** As in nestjs-cls. */
  binding: (object, key) => typeof object[key] === "function" ? object[key].bind(object) : object[key],
  /** Its methods get the proxy as `this`, which private fields and assignments do not survive. */
  bare: (object, key) => object[key],
};

/** Returns a client whose `fence` gets the proxy in place of the transaction. */
export function behindProxy(db, kind) {
  const storage = new AsyncLocalStorage();
  const refuse = (_, key) => assert.fail(`${String(key)} was written through the proxy`);
  const proxy = new Proxy(db.root, {
    get: (_, key) => READS[kind](storage.getStore()?.tx ?? db.root, key),
    set: refuse,
    defineProperty: refuse,
    deleteProperty: refuse,
  });
  return {
    ...db,
    proxy: kind,
    fence: (_, ...args) => db.fence(proxy, ...args),
    transaction(work) {
      const current = {};
      const ended = db.transaction((tx) => storage.run(Object.assign(current, { tx }), () => work(tx)));
      return Promise.resolve(ended).finally(() => delete current.tx);
    },
  };
}
