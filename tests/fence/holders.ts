/** Holders for the tests of the fence. Unlike `support.ts`, this loads no driver. */

import { holderOf, setHolder } from "../../src/host/work/holder.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";

/** Returns a logger, and its warnings and errors. */
export function listening() {
  const [warnings, errors] = [[], []];
  const logger = { debug() {}, info() {}, warn: (text) => warnings.push(text), error: (text) => errors.push(text) };
  return { logger, warnings, errors };
}

/** Returns the contexts of successive leads of a new fake, whose tokens count from 1. The last still leads. */
export async function leads(count: number, democracy = new FakeDemocracy()) {
  const contexts = [];
  while (contexts.length < count) {
    await democracy.lose();
    await democracy.elect();
    contexts.push(await democracy.lead((context) => context));
  }
  return contexts;
}

/** Returns the context of a holder that differs, as that of another process would. */
export function altered(context, changes) {
  const { signal } = new AbortController();
  setHolder(signal, { ...holderOf(context), hasLease: () => true, onRefused() {}, ...changes });
  return { signal };
}

/** Returns the options with which any context can use its progress. Only a leader needs a name. */
export function optionsFor(context) {
  return holderOf(context)?.kind === "leader" ? { name: "default" } : {};
}

/** Returns the context of a former lead whose process has yet to notice the end, so that its signal ends no wait. */
export function unaware(context) {
  return altered(context, { hasLease: () => false });
}
