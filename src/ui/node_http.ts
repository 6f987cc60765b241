/**
 * Adapts the page to `node:http`, connect and Express.
 *
 * @module
 */

import type { PageRequest } from "./site.ts";

/** What the page uses of an `IncomingMessage`. */
export interface NodeRequest {
  /** The method, in upper case. */
  readonly method?: string | undefined;
  /** The path and the query. */
  readonly url?: string | undefined;
  /** The headers, by their names in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
}

/** What the page uses of a `ServerResponse`. */
export interface NodeResponse {
  /** Whether the connection is gone. */
  readonly destroyed?: boolean;
  /**
   * Begins the response.
   *
   * @param status Its status code.
   * @param headers Its headers.
   */
  writeHead(status: number, headers: Record<string, string>): unknown;
  /**
   * Sends a part of the body.
   *
   * @param chunk The part.
   * @returns False if the client is behind.
   */
  write(chunk: Uint8Array): boolean;
  /** Ends the response. */
  end(): unknown;
  /** Cuts the connection. */
  destroy(): unknown;
  /**
   * Adds a listener.
   *
   * @param event The event's name.
   * @param listener Called at each such event.
   */
  on(event: "close" | "drain", listener: () => void): unknown;
}

export function pageRequestOf({ method = "GET", url = "", headers }: NodeRequest): PageRequest {
  const query = new URLSearchParams(url.includes("?") ? url.slice(url.indexOf("?")) : "");
  return { method, query, header: (name) => headers[name]?.toString() };
}

/** Streams a response at the client's pace, until either side ends it. */
export async function sendTo(target: NodeResponse, { status, headers, body }: Response): Promise<void> {
  if (target.destroyed) return await body?.cancel();
  const reader = body?.getReader();
  let resume = (): void => {};
  target.on("drain", () => resume());
  target.on("close", () => {
    resume();
    reader?.cancel().catch(() => {});
  });
  // The body's stream fails if the client has stopped reading for too long. Such a client never causes a `drain`, so
  // destroy the connection, whose `close` event ends the wait in the loop below.
  reader?.closed.catch(() => target.destroy());
  target.writeHead(status, Object.fromEntries(headers));
  for (let chunk; (chunk = (await reader?.read())?.value) !== undefined;) {
    if (!target.write(chunk)) await new Promise<void>((resolve) => resume = resolve);
  }
  target.end();
}
