/**
 * Follows the body of a `Response` to its end, because a handler that streams goes on working after it has returned.
 *
 * @module
 */

import { clearImmediate, setImmediate } from "node:timers";

/** Who is told of a body's progress. */
export interface BodyFollower {
  /** Called before each part of a streamed body, and before its end. If it throws, the body breaks off. */
  check(): void;
  /** Called once the body has ended, failed or been cancelled. It may be called again. */
  onEnd(): void;
}

/** Returns the response to send. One whose body is complete stays as it is, or it would lose its `Content-Length`. */
export async function followBody(response: Response, { check, onEnd }: BodyFollower): Promise<Response> {
  if (await isComplete(response)) {
    onEnd();
    return response;
  }
  const reader = response.body!.getReader();
  const cancel = (reason: unknown): Promise<void> => {
    onEnd();
    return reader.cancel(reason);
  };
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    try {
      const { done, value } = await reader.read();
      check();
      if (!done) return controller.enqueue(value);
      onEnd();
      controller.close();
    } catch (error) {
      cancel(error).catch(() => {});
      throw error;
    }
  };
  return new Response(new ReadableStream({ pull, cancel }), response);
}

/** A `Response` does not say whether it was given a stream. A complete body yields one part and its end at once. */
function isComplete(response: Response): boolean | Promise<boolean> {
  // Bun's handlers may return nothing, and a framework may accept plain values.
  const copy = response?.clone?.().body?.getReader();
  if (copy === undefined) return true;
  return new Promise((resolve) => {
    const end = (isDone: boolean): void => {
      clearImmediate(timer);
      // Otherwise the copy would collect the whole body, and keep the server from cancelling it.
      if (!isDone) copy.cancel().catch(() => {});
      resolve(isDone);
    };
    const timer = setImmediate(end, false);
    copy.read().then(() => copy.read()).then(({ done }) => end(done), () => end(false));
  });
}
