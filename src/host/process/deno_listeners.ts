/**
 * Finds the listeners of `Deno.addSignalListener`, which `process.listeners` does not show.
 *
 * @module
 */

import type { EventEmitter } from "node:events";
import process from "node:process";
import { observe } from "./observe.ts";

/** The parts of the global `Deno` that this module uses. */
interface DenoSignals {
  readonly internal: symbol;
  addSignalListener(name: string, listener: () => void): void;
  removeSignalListener(name: string, listener: () => void): void;
}

/** Whether the signal has a listener that was added with `Deno.addSignalListener`. */
type Presence = "present" | "absent" | "unknown";

const deno: DenoSignals | undefined = Object(globalThis).Deno;
const events: EventEmitter = process;

/**
 * Tracks the listeners that the application has added for one signal with `Deno.addSignalListener`. On other runtimes
 * it finds none.
 *
 * `askDeno` works only while `process` has no listener for the signal, and a member listens through `process` all its
 * life. So the constructor asks once, before the member listens, and then observes the calls that add and remove
 * listeners.
 */
export class DenoListeners {
  readonly #name: NodeJS.Signals;
  /**
   * The listeners that were added after the constructor, each with the API that added it. `process.on` calls
   * `Deno.addSignalListener` too, but `count` leaves those listeners out, because `process.listeners` shows them.
   */
  readonly #newer = new Map<unknown, "deno" | "process">();
  /**
   * Whether a listener from before the constructor exists. Their number is not known, so the removal of one makes this
   * `"unknown"`.
   */
  #older: Presence;
  readonly #stops: (() => void)[] = [];

  /** `onRemoval` is called when a listener that is older than this object may have been removed. */
  constructor(name: NodeJS.Signals, onRemoval: () => void) {
    this.#name = name;
    this.#older = askDeno(name);
    if (deno === undefined) return;
    // `process.on` emits "newListener" just before it calls `Deno.addSignalListener`, which tells the two apart.
    let origin: "deno" | "process" = "deno";
    const onNewListener = (event: string | symbol): void => void (origin = event === name ? "process" : "deno");
    events.on("newListener", onNewListener);
    this.#stops.push(
      () => events.off("newListener", onNewListener),
      observe(deno, "addSignalListener", (signal, listener) => {
        if (signal === name) this.#newer.set(listener, origin);
        origin = "deno";
      }),
      observe(deno, "removeSignalListener", (signal, listener) => {
        if (signal !== name || this.#newer.delete(listener) || this.#older === "absent") return;
        this.#older = "unknown";
        onRemoval();
      }),
    );
  }

  /** Counts the listeners that are known to exist. All that are older than this object count as one. */
  count(): number {
    return [...this.#newer.values()].filter((origin) => origin === "deno").length + Number(this.#older === "present");
  }

  /** Looks for a listener that {@linkcode count} has missed. Remove this library's own listeners first. */
  findUncounted(): Presence {
    if (this.#older !== "unknown" || this.count() > 0) return "absent";
    return askDeno(this.#name);
  }

  /** Stops observing the calls that add and remove listeners. */
  close(): void {
    for (const stop of this.#stops) stop();
  }
}

/**
 * Finds out whether the signal has a listener of `Deno.addSignalListener`, for which Deno has no API. Deno opens one
 * resource for all listeners of a signal. So if adding a listener opens no resource, the signal already had a listener.
 * The listeners of `process.on` share that resource, so the answer is unknown while any of them exists.
 */
function askDeno(name: NodeJS.Signals): Presence {
  if (deno === undefined) return "absent";
  if (process.listenerCount(name) > 0) return "unknown";
  const probe = (): void => {};
  try {
    const before = countSignalResources(deno);
    deno.addSignalListener(name, probe);
    try {
      const after = countSignalResources(deno);
      return after === 0 ? "unknown" : after === before ? "present" : "absent";
    } finally {
      deno.removeSignalListener(name, probe);
    }
  } catch {
    // The table of resources is internal to Deno, so a version may lack it.
    return "unknown";
  }
}

function countSignalResources(runtime: DenoSignals): number {
  const resources: Record<number, string> = Reflect.get(runtime, runtime.internal).core.resources();
  return Object.values(resources).filter((kind) => kind === "signal").length;
}
