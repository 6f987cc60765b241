/** A pool of connections to a server that a test plays, in virtual time. */

import { assertEquals, assertLessOrEqual } from "@std/assert";
import { callStore } from "../../src/contracts/store_calls.ts";
import { sleep } from "../../src/base/waits.ts";
import { traitsOf } from "../../src/contracts/store_traits.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { StoreConnection } from "../../src/witness/connection/store_connection.ts";

export const hang = () => new Promise(() => {});
export const refuse = (message) => () => Promise.reject(new Error(message));

/** A store object with one member. `connect` and `serve` stand for its server. */
export class Scene {
  readonly open = new Set();
  readonly sent = [];
  readonly denials = [];
  readonly warnings = [];
  readonly stop = new AbortController();
  opened = 0;
  most = 0;
  share = 4;
  connect = (_owner) => this.wait(5);
  serve = (_key, _owner, _action) => this.wait(5);

  constructor(readonly clock = new VirtualClock(1), records = { read: () => "text", swap: () => true }) {
    const open = async (owner) => {
      this.opened++;
      this.most = Math.max(this.most, this.open.add(owner).size);
      owner.closed.addEventListener("abort", () => this.open.delete(owner));
      await this.connect(owner);
      const call = (name) => async (key, ...rest) => {
        this.sent.push(key);
        await this.serve(key, owner, name);
        return records[name](key, ...rest);
      };
      return { read: call("read"), swap: call("swap") };
    };
    const connector = { open, retryAfter: (error) => error.retryAfter ?? 0 };
    this.store = new StoreConnection({ kind: "redis" }, () => connector, { clock, mostConnections: () => this.share });
  }

  static async joined(clock?) {
    const scene = new Scene(clock);
    await traitsOf(scene.store).attach({
      key: "voters",
      timeout: 1000,
      signal: scene.stop.signal,
      warn: (text) => scene.warnings.push(text),
      onDenial: (text) => scene.denials.push(text),
    });
    return scene;
  }

  wait = (ms) => sleep(ms, [], this.clock);
  pass = (ms) => this.clock.run(ms, () => {});

  /** Returns an object that gets the call's outcome. */
  read(key, priority = "job", signal = this.stop.signal) {
    const call = {};
    callStore(this.store, { clock: this.clock, timeout: 1000, signal, priority }, (store) => store.read(key))
      .catch(({ message }) => message).then((outcome) => call.outcome = outcome);
    return call;
  }

  burst(count, name = "job") {
    return Array.from({ length: count }, (_, n) => this.read(`${name}${n}`));
  }

  async [Symbol.asyncDispose]() {
    this.stop.abort();
    await this.pass(0);
    assertEquals(this.open.size, 0);
    assertLessOrEqual(this.most, 4);
  }
}

export const shed = (retryAfter) => Promise.reject(Object.assign(new Error("busy"), { retryAfter }));
