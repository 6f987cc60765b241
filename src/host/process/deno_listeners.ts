/**
 * Finds the listeners of `Deno.addSignalListener`, which `process.listeners` does not show.
 *
 * @module
 */

import process from "node:process";
import { observe } from "./observe.ts";

/** The parts of the global `Deno` that this module uses. */
interface DenoSignals {
  readonly internal: symbol;
  addSignalListener(name: string, listener: () => void): void;
  removeSignalListener(name: string, listener: () => void): void;
}

const deno: DenoSignals | undefined = Object(globalThis).Deno;

/**
 * Returns whether this thread has such a listener for the signal, or undefined if that cannot be told.
 *
 * Deno has no API for this. But it opens one resource for all listeners of a signal, so a further listener opens none
 * if there already is one. The listeners of `process.on` share that resource, and so hide the others.
 */
export function hasDenoListener(name: NodeJS.Signals): boolean | undefined {
  if (deno === undefined) return false;
  if (process.listenerCount(name) > 0) return undefined;
  const probe = (): void => {};
  try {
    const before = countSignalResources(deno);
    deno.addSignalListener(name, probe);
    try {
      const after = countSignalResources(deno);
      return after === 0 ? undefined : after === before;
    } finally {
      deno.removeSignalListener(name, probe);
    }
  } catch {
    // The table of resources is internal to Deno, so a version may lack it.
    return undefined;
  }
}

function countSignalResources(runtime: DenoSignals): number {
  const resources: Record<number, string> = Reflect.get(runtime, runtime.internal).core.resources();
  return Object.values(resources).filter((kind) => kind === "signal").length;
}

/**
 * Calls `onRemoval` when a listener for the signal is removed, until the result is called. A listener that removes
 * itself when it gets the signal has taken that signal, although {@linkcode hasDenoListener} no longer finds it.
 */
export function observeDenoRemovals(name: NodeJS.Signals, onRemoval: () => void): () => void {
  if (deno === undefined) return () => {};
  return observe(deno, "removeSignalListener", (removed) => removed === name && onRemoval());
}
