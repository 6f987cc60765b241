/**
 * Makes one worker the keeper of the witness's thread, and connects the others to it. See `../relay.ts`.
 *
 * @module
 */

import { builtin } from "../../base/builtin.ts";
import { flagsForThread } from "../../ipc/port.ts";
import type { MessagePortLike } from "../../contracts/thread_wiring.ts";
import type { ShareThread, ThreadUser } from "../../contracts/attachment.ts";

/** Connects the workers of one witness object's members, so that they can start and share its thread by themselves. */
export class WitnessThread<Store> {
  readonly #entry: () => string;
  readonly #store: Store;
  readonly #isSameStore: boolean;
  /** All workers by their numbers, oldest first. The first is the keeper, which has a guest's number too. */
  readonly #users = new Map<number, ThreadUser>();
  /** Shared with the witness's thread: the number of connections that the application's thread has open. */
  readonly #taken = sharedCell();
  /** Shared with the keeper, which sets it to 1 while the witness's thread runs. */
  #running = sharedCell();
  #lastGuest = 0;
  #destination: string | undefined;

  /**
   * `entry` returns the URL of a module that calls `serveWitness`. That module gets a copy of `store`, from which it
   * opens its own witness.
   *
   * `isSameStore` lets the thread read or create the record for a member that has none yet. Set it only if `store` must
   * lead to the same store on both threads, whatever the application has configured or patched on its own thread.
   * Otherwise the thread might found a second cluster in another store.
   */
  constructor(entry: () => string, store: Store, { isSameStore = false }: { readonly isSameStore?: boolean } = {}) {
    this.#isSameStore = isSameStore;
    this.#entry = entry;
    this.#store = store;
  }

  get isRunning(): boolean {
    return Atomics.load(this.#running, 0) === 1;
  }

  /** Records how many connections the application's thread has open, so that both threads stay within one limit. */
  noteConnections(count: number): void {
    Atomics.store(this.#taken, 0, count);
  }

  /**
   * Records which address and database the application's thread has connected to. If the witness's thread reaches the
   * same, it may read or create the record for a member that has none yet.
   */
  noteDestination(destination: string | undefined): void {
    if (destination === this.#destination) return;
    this.#destination = destination;
    for (const user of this.#users.values()) user.post({ type: "thread-destination", destination });
  }

  /** Finds the thread's module, and returns the function that connects a worker. Throws if the module is missing. */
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
    // The global `MessageChannel` is missing under jsdom.
    const { port1, port2 }: Record<"port1" | "port2", MessagePortLike> =
      new (globalThis.MessageChannel ?? builtin("node:worker_threads").MessageChannel)();
    keeper!.post({ type: "thread-guest", guest, port: port1 }, [port1]);
    user.post({ type: "thread-visit", port: port2, isSameStore }, [port2]);
  }

  #remove(entry: string, guest: number): void {
    const [keeper] = this.#users.values();
    const user = this.#users.get(guest);
    if (!this.#users.delete(guest)) return;
    if (user !== keeper) return keeper!.post({ type: "thread-guest", guest });
    // The thread ends with its keeper, so the next worker becomes the keeper. It gets a new cell, because the old
    // keeper may still write to the old one.
    this.#running = sharedCell();
    for (const each of this.#users) this.#wire(entry, ...each);
  }
}

function sharedCell(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
}
