/**
 * The log lines for a member's events.
 *
 * @module
 */

import type { LifecycleEvents } from "./events.ts";

/** The events that are logged as normal activity, which are all but `error`. */
export type LoggedEvents = Omit<LifecycleEvents, "error">;

/** The text of each event. */
export const EVENT_TEXTS: { readonly [Name in keyof LoggedEvents]: (detail: LoggedEvents[Name]) => string } = {
  added: ({ id, source }) => `The member ${id} at ${source} has joined`,
  updated: ({ id, source }) => `The member ${id} at ${source} has changed`,
  removed: ({ id, source }) => `The member ${id} at ${source} is gone`,
  leader: (leader) => leader === null ? "Nobody leads" : `The leader is ${leader.id}, with token ${leader.token}`,
  elected: ({ token }) => `This member was elected, with token ${token}`,
  resigned: ({ reason }) => `This member has resigned (${reason})`,
};
