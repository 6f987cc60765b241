/**
 * Keeps custom messages called "updated" apart from the lifecycle event of that name. The other events' names are
 * reserved, but programs used this one for messages before the event existed. Such messages are dispatched under an
 * event type of their own, and each handler gets either the messages or the event, so a peer cannot forge the event.
 *
 * @deprecated Give the message or channel another name.
 * @module
 */

/** The name that the event and the messages share. */
export const UPDATED = "updated";

/** The event type for messages called "updated". No other message collides with it, because names must be printable. */
const MESSAGE_TYPE = `\0${UPDATED}`;

const subscribers = new WeakSet<EventTarget>();

/** Returns the event type under which messages of this name are dispatched. */
export function messageTypeOf(name: string): string {
  return name === UPDATED ? MESSAGE_TYPE : name;
}

/** Records that the member behind `target` has subscribed to a channel. */
export function noteSubscription(target: EventTarget, channel: string): void {
  if (channel === UPDATED) subscribers.add(target);
}

/**
 * Whether a handler for "updated" gets the messages instead of the event. It does if it declares a second parameter,
 * because only messages come with a sender, or if the member has subscribed to a channel of that name.
 */
export function expectsMessages(target: EventTarget, handler: { readonly length: number }): boolean {
  return handler.length > 1 || subscribers.has(target);
}
