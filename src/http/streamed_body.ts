/**
 * Follows the body of a `Response` to its end, because a handler that streams goes on working after it has returned.
 *
 * @module
 */

import { clearImmediate, setImmediate } from "node:timers";
import { hasStreamInBun } from "../base/bun.ts";
import { SYSTEM_CLOCK } from "../base/clock.ts";
import { IS_BUN, IS_DENO } from "../base/runtime.ts";

/** A short body is read ahead to its end, so that it does not count as running until somebody reads it. */
const READ_AHEAD: QueuingStrategy<Uint8Array> = { highWaterMark: 65_536, size: (part) => part?.length || 1 };

/** Who is told of a body's progress. */
export interface BodyFollower {
  /** Called before each part of a streamed body, and before its end. If it throws, the body breaks off. */
  check(): void;
  /** Called once the body has ended, failed or been cancelled, or has lain unread for `patience`. It may be called again. */
  onEnd(): void;
  /** In ms. Middleware that replaces a response neither reads nor cancels its body. */
  readonly patience: number;
}

/** Returns the response to send. One that the handler does not stream stays as it is, with its implicit headers. */
export function followBody(response: Response, follower: BodyFollower): Response | Promise<Response> {
  const decide = (isStream: boolean): Response => {
    if (isStream) return followStream(response, follower);
    follower.onEnd();
    return response;
  };
  const isStream = isStreamed(response);
  return typeof isStream === "boolean" ? decide(isStream) : isStream.then(decide);
}

function followStream(response: Response, { check, onEnd, patience }: BodyFollower): Response {
  const reader = response.body!.getReader();
  let cancelTimer: (() => void) | undefined;
  const cancel = (reason: unknown): Promise<void> => {
    cancelTimer?.();
    onEnd();
    return reader.cancel(reason);
  };
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    cancelTimer?.();
    try {
      const { done, value } = await reader.read();
      check();
      if (done) {
        onEnd();
        controller.close();
      } else {
        cancelTimer = SYSTEM_CLOCK.after(patience, onEnd);
        controller.enqueue(value);
      }
    } catch (error) {
      cancel(error).catch(() => {});
      throw error;
    }
  };
  return new Response(new ReadableStream({ pull, cancel }, READ_AHEAD), response);
}

function isStreamed(response: Response): boolean | Promise<boolean> {
  // Bun's handlers may return nothing, and a framework may accept plain values.
  if (typeof response?.clone !== "function" || isTextInHono(response)) return false;
  // The body of a result of `fetch` is another server's work, and only that very object tells the runtime that its
  // `Content-Encoding` is out of date.
  if (response.url !== "") return false;
  return (IS_BUN ? hasStreamInBun(response) : undefined) ?? goesOn(response);
}

/**
 * Whether this is a response of Hono's Node adapter with a text or no body. The adapter keeps the body aside, and any
 * other look makes it build a real `Response`, at four times the cost of a small request.
 */
function isTextInHono(response: Response): boolean {
  // These have their own servers, and the search would cost a sixth of a small request.
  if (IS_DENO || IS_BUN) return false;
  const key = Object.getOwnPropertySymbols(response).find(({ description }) => description === "cache");
  const body = key && Reflect.get(response, key)?.[1];
  return body === null || typeof body === "string";
}

/** A `Response` does not say whether it was given a stream. A copy of any other body yields one part and its end. */
function goesOn(response: Response): boolean | Promise<boolean> {
  const copy = response.clone().body?.getReader();
  if (copy === undefined) return false;
  return new Promise((resolve) => {
    const end = (isDone: boolean): void => {
      clearImmediate(timer);
      // Otherwise the copy would collect the whole body, and keep the server from cancelling it.
      if (!isDone) copy.cancel().catch(() => {});
      resolve(!isDone);
    };
    const timer = setImmediate(end, false);
    copy.read().then(() => copy.read()).then(({ done }) => end(done), () => end(false));
  });
}
