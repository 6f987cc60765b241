/** What the tests of all stand-ins share. They call a connection directly, because the pool pauses after a failure. */

import { assertEquals } from "@std/assert";
import { NEVER } from "../support.ts";

/** Opens a connection as the pool would. Its calls need no signal, and `events` lists what it has told the pool. */
export async function linkOf(connector, { hasMembers = true } = {}) {
  const events = [];
  const link = await connector.open({
    closed: new AbortController().signal,
    connectingTime: 60_000,
    hasMembers: () => hasMembers,
    onLost: () => events.push("lost"),
    retire: () => events.push("retired"),
    warn: (text) => events.push(text),
  });
  return {
    events,
    read: (key, signal = NEVER, renewsLease?) => link.read(key, signal, renewsLease),
    swap: (key, expected, next, signal = NEVER) => link.swap(key, expected, next, signal),
  };
}

/** Tries each expected text on each stored one. An empty text is not a missing one, and case matters. */
export async function assertSwapsExactly(witness) {
  const texts = [undefined, "", "a", "A", "next"];
  for (const stored of texts) {
    for (const expected of texts) {
      const key = `${stored} for ${expected}`;
      if (stored !== undefined) assertEquals(await witness.swap(key, undefined, stored, NEVER), true, key);
      const outcome = [await witness.swap(key, expected, "next", NEVER), await witness.read(key, NEVER)];
      assertEquals(outcome, stored === expected ? [true, "next"] : [false, stored], key);
    }
  }
  assertEquals(await witness.read("a for A", NEVER), "a", "a swap has changed another key");
}

/** Lets all connections create one record at once, and then replace it at once. */
export async function assertOneWinner(links) {
  for (const round of ["first", "second"]) {
    const expected = await links[0].read("race");
    const wins = await Promise.all(links.map((link, index) => link.swap("race", expected, `${round} ${index}`)));
    assertEquals([wins.filter(Boolean).length, await links[0].read("race")], [1, `${round} ${wins.indexOf(true)}`]);
  }
}

/** Returns an error with the fields that a driver gives it. */
export function failure(fields, message = "planted") {
  return Object.assign(new Error(message), fields);
}
