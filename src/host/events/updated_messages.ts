/**
 * Keeps messages called "updated" apart from the event of that name. Such messages are older than the event. They are
 * dispatched under a type of their own, and each handler gets one kind only, so a peer cannot forge the event.
 *
 * @deprecated Give the message or channel another name.
 * @module
 */

/** The name that the event and the messages share. */
export const UPDATED = "updated";

/** No message can have this name, because it is not printable. */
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
 * Whether a handler for "updated" gets the messages instead of the event. Only a message has a sender for a second
 * parameter, and only a program that expects messages subscribes.
 */
export function expectsMessages(target: EventTarget, handler: { readonly length: number }): boolean {
  return handler.length > 1 || subscribers.has(target);
}
