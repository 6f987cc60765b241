/**
 * A thread that calls the witness while the application's is blocked. It is not the loop's, so that no driver can delay a
 * heartbeat or end the member.
 *
 * @module
 */

import { builtin } from "../../base/builtin.ts";
import { flagsForThread, type MessagePortLike } from "../../ipc/port.ts";
import type { ShareThread, ThreadUser } from "../seams.ts";

/** Connects the workers of one witness object's members, so that they can start and share its thread by themselves. */
export class WitnessThread<Store> {
  readonly #entry: () => string;
  readonly #store: Store;
  readonly #isSameStore: boolean;
  /** By their numbers as guests. The first is the keeper. */
  readonly #users = new Map<number, ThreadUser>();
  readonly #taken = sharedCell();
  #running = sharedCell();
  #lastGuest = 0;
  #destination: string | undefined;

  /**
   * `entry` returns the URL of a module that calls `serveWitness`, which gets a copy of `store`. `isSameStore` lets
   * the thread find or create a member's first record. Set it only if no setting or patch of the application's thread can
   * lead `store` elsewhere, or the thread may found a second cluster.
   */
  constructor(entry: () => string, store: Store, { isSameStore = false }: { readonly isSameStore?: boolean } = {}) {
    this.#isSameStore = isSameStore;
    this.#entry = entry;
    this.#store = store;
  }

  get isRunning(): boolean {
    return Atomics.load(this.#running, 0) === 1;
  }

  /** Notes how many connections the application's thread has. */
  noteConnections(count: number): void {
    Atomics.store(this.#taken, 0, count);
  }

  /** Notes where a connection of the application's thread has gone. The thread may fetch a first record from there. */
  noteDestination(destination: string | undefined): void {
    if (destination === this.#destination) return;
    this.#destination = destination;
    for (const user of this.#users.values()) user.post({ type: "thread-destination", destination });
  }

  /** Throws if the thread's module is missing. */
  locate(): ShareThread {
    const entry = this.#entry();
    return (user) => {
      const guest = ++this.#lastGuest;
      this.#users.set(guest, user);
      this.#wire(entry, guest, user);
      if (this.#destination !== undefined) user.post({ type: "thread-destination", destination: this.#destination });
      return () => this.#remove(entry, guest);
    };
  }

  #wire(entry: string, guest: number, user: ThreadUser): void {
    const [keeper] = this.#users.values();
    const isSameStore = this.#isSameStore;
    if (user === keeper) {
      const recipe = { entry, flags: flagsForThread(), store: this.#store, running: this.#running, taken: this.#taken };
      return user.post({ type: "thread-keep", recipe, isSameStore });
    }
    // The global is missing under jsdom.
    const { port1, port2 }: Record<"port1" | "port2", MessagePortLike> =
      new (globalThis.MessageChannel ?? builtin("node:worker_threads").MessageChannel)();
    keeper!.post({ type: "thread-guest", guest, port: port1 }, [port1]);
    user.post({ type: "thread-visit", port: port2, isSameStore }, [port2]);
  }

  #remove(entry: string, guest: number): void {
    const [[keeper], user] = [this.#users.values(), this.#users.get(guest)];
    if (!this.#users.delete(guest)) return;
    if (user !== keeper) return keeper!.post({ type: "thread-guest", guest });
    // The thread ends with its keeper, who may still write to the old cell.
    this.#running = sharedCell();
    for (const each of this.#users) this.#wire(entry, ...each);
  }
}

function sharedCell(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
}
