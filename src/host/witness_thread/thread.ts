/**
 * A thread that calls the witness while the application's is blocked. It is not the loop's, so that no driver can delay a
 * heartbeat or end the member.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { describeFailure } from "../../base/store_calls.ts";
import { spawn, type Thread } from "../../ipc/port.ts";
import type { ThreadUser } from "../seams.ts";
import type { ThreadCommand } from "./serve.ts";

/** The thread of one witness object. It runs while a member needs it. */
export class WitnessThread<Store> {
  readonly #entry: () => string;
  readonly #store: Store;
  readonly #users = new Set<ThreadUser>();
  #thread: Thread<ThreadCommand<Store>, never> | undefined;
  #lastId = 0;

  /** `entry` returns the URL of a module that calls `serveWitness`, which gets a copy of `store`. */
  constructor(entry: () => string, store: Store) {
    this.#entry = entry;
    this.#store = store;
  }

  get isRunning(): boolean {
    return this.#thread !== undefined;
  }

  /** Returns the port for a member's loop. Throws if the runtime refuses the thread. */
  connect(user: ThreadUser): MessagePort {
    const thread = this.#thread ??= spawn(this.#entry(), "democracy witness", (error) => this.#fail(error));
    const [{ port1, port2 }, { cluster, timeout }, id] = [new MessageChannel(), user, ++this.#lastId];
    this.#users.add(user);
    thread.post({ type: "join", id, store: this.#store, cluster, timeout, port: port1 }, [port1]);
    onAbort(user.signal, () => {
      if (!this.#users.delete(user)) return;
      if (this.#users.size > 0) return thread.post({ type: "leave", id });
      this.#thread = undefined;
      void thread.terminate();
    });
    return port2;
  }

  #fail(error: Error): void {
    this.#thread = undefined;
    for (const user of this.#users) user.onFailure(describeFailure(error));
    this.#users.clear();
  }
}
