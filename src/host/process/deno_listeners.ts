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

/** Whether Deno has a listener. */
type Presence = "present" | "absent" | "unknown";

const deno: DenoSignals | undefined = Object(globalThis).Deno;
const events: EventEmitter = process;

/**
 * Deno's own listeners for one signal. Other runtimes have none.
 *
 * Deno can be asked only while nothing listens through `process`, and a member listens all its life. So this asks once
 * before that, and then follows the calls that add and remove listeners.
 */
export class DenoListeners {
  readonly #name: NodeJS.Signals;
  /** The listeners that were added since the start. Each of `process.on` is one of Deno's too, but is counted there. */
  readonly #newer = new Map<unknown, "deno" | "process">();
  /** Whether there is a listener from before the start. After one has left, others may or may not remain. */
  #older: Presence;
  readonly #stops: (() => void)[] = [];

  /** `onRemoval` is called when a listener from before the start may have been removed. */
  constructor(name: NodeJS.Signals, onRemoval: () => void) {
    this.#name = name;
    this.#older = askDeno(name);
    if (deno === undefined) return;
    // `process.on` emits this event just before it calls Deno.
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

  /** Counts the listeners that are known to be there. */
  count(): number {
    return [...this.#newer.values()].filter((origin) => origin === "deno").length + Number(this.#older === "present");
  }

  /** Looks for a listener that {@linkcode count} has missed. This library's own listeners must have left. */
  findUncounted(): Presence {
    if (this.#older !== "unknown" || this.count() > 0) return "absent";
    return askDeno(this.#name);
  }

  /** Stops following the calls. */
  close(): void {
    for (const stop of this.#stops) stop();
  }
}

/**
 * Deno has no API for this question. But it opens one resource for all listeners of a signal, so a further listener opens
 * none if there already is one. The listeners of `process.on` share that resource, and so hide the others.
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
