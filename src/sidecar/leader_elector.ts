/**
 * Reproduces the responses of the Kubernetes leader-elector sidecar 0.5 byte for byte, so that its clients work
 * unchanged.
 *
 * @module
 */

import { unicodeEscapes } from "../base/printable.ts";

const encoder = new TextEncoder();

/** Encodes a JSON string like Go, which escapes characters that are unsafe in HTML or JavaScript. */
function goString(text: string): string {
  // Match whole escapes, so that the second half of an escaped backslash does not start a new one.
  return JSON.stringify(text).replace(/\\.|[<>&\u2028\u2029]/gu, (match) => {
    if (match.length === 1) return unicodeEscapes(match);
    return match === "\\b" ? "\\u0008" : match === "\\f" ? "\\u000c" : match;
  });
}

/** Returns `{"name":"<id>"}` without a newline. The name is empty if no leader is known. */
export function leaderElectorBody(leader: string): string {
  return `{"name":${goString(leader)}}`;
}

/**
 * Returns the response, which is the same for every path, method and member. Go's server sniffs its content type as
 * plain text.
 */
export function leaderElectorResponse(leader: string): Response {
  const body = encoder.encode(leaderElectorBody(leader));
  return new Response(body, {
    headers: { "content-type": "text/plain; charset=utf-8", "content-length": String(body.length) },
  });
}

/**
 * Returns the payload of `/sse` in the format of nais/elector, a successor of that sidecar. Empty fields are omitted.
 */
export function naisBody(leader: string, since: Date | undefined): string {
  const name = leader === "" ? [] : [`"name":${goString(leader)}`];
  const lastUpdate = since === undefined ? [] : [`"last_update":"${since.toISOString().replace(/\.\d+Z$/u, "Z")}"`];
  return `{${[...name, ...lastUpdate].join(",")}}`;
}
