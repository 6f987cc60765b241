/**
 * Requests to a running sidecar.
 *
 * @module
 */

import { DEFAULT_HTTP, formatHttpAddress, parseHttpAddress } from "../sidecar/http_address.ts";
import { complain } from "./terminal.ts";

/** The exit code when no sidecar answers: `EX_UNAVAILABLE` of sysexits.h. */
export const UNAVAILABLE = 69;
/** The request timeout in ms. */
const ANSWER_TIME = 5000;

/**
 * Fetches JSON from the sidecar at the given or default address. On failure, prints the reason and returns undefined.
 */
export async function askSidecar<Answer>(
  address: unknown,
  path: string,
  isAnswer: (body: unknown) => body is Answer,
  init?: RequestInit,
): Promise<Answer | undefined> {
  // The sidecar prints its address as a URL.
  const http = address === undefined ? DEFAULT_HTTP : parseHttpAddress(String(address).replace(/^http:\/\/|\/$/gu, ""));
  const url = `http://${formatHttpAddress(http)}${path}`;
  try {
    const response = await fetch(url, { ...init, signal: AbortSignal.timeout(ANSWER_TIME) });
    const body: unknown = await response.json();
    if (!isAnswer(body)) throw new Error("it is not a democracy sidecar");
    return body;
  } catch (error) {
    complain(
      `No member answers at ${url}: ${reasonOf(error)}; start one with "democracy sidecar", or name its --http address`,
    );
    return undefined;
  }
}

/** Prefers the error's cause, because Node's message is only "fetch failed". */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error && error.cause.message !== "" ? error.cause.message : error.message;
}
