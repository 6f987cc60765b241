/**
 * Serves the page's files with any HTTP server.
 *
 * @module
 */

import { ASSETS } from "./assets.ts";
import type { Board } from "./board.ts";
import type { Overview } from "./page/overview.ts";

/**
 * What the page shows: the cluster as one member sees it, the jobs in a store, the interactive demo, or a recording of
 * a simulation.
 */
export type PageMode = "member" | "store" | "demo" | "recorded";

/**
 * The headers of every response. The policy forbids external resources, inline code and framing, because the page
 * displays text that comes from the network, such as members' names.
 */
const HEADERS = {
  "content-security-policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "cache-control": "no-cache",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
} as const;

/**
 * Serves the file that a request names as `?part=NAME`. The empty name is the page itself. Returns undefined for unknown
 * files.
 */
export function pageResponse(name: string, mode: PageMode): Response | undefined {
  const file = name === "" ? "page.html" : name;
  const asset = Object.hasOwn(ASSETS, file) ? ASSETS[file] : undefined;
  if (asset === undefined) return undefined;
  const body = file === "page.html" ? asset.body.replace('data-mode="member"', `data-mode="${mode}"`) : asset.body;
  return new Response(body, { headers: { ...HEADERS, "content-type": asset.type } });
}

/** Serves the jobs that the query selects with `find` and `offset`. */
export async function jobsResponse(board: Board, query: URLSearchParams, hasActions: boolean): Promise<Response> {
  const offset = Math.max(0, Math.floor(Number(query.get("offset"))) || 0);
  const overview: Overview = { ...await board.overview(query.get("find") ?? "", offset), hasActions };
  return textResponse(200, JSON.stringify(overview), { "content-type": "application/json" });
}

/** Returns a response with one line of text, which browsers must not cache. `more` adds or overrides headers. */
export function textResponse(status: number, text: string, more: Readonly<Record<string, string>> = {}): Response {
  const headers = { ...HEADERS, "cache-control": "no-store", "content-type": "text/plain; charset=utf-8", ...more };
  return new Response(`${text}\n`, { status, headers });
}
