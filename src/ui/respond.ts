/**
 * Serves the page's files with any HTTP server.
 *
 * @module
 */

import { ASSETS } from "./assets.ts";

/** The page's mode: one member's view, the interactive demo or a recorded trace. */
export type PageMode = "member" | "demo" | "recorded";

/** Forbids external resources, inline code and framing, because member names come from the network. */
const HEADERS = {
  "content-security-policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "cache-control": "no-cache",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
} as const;

/**
 * Serves a file by its name relative to the page's path. The empty name is the page itself. Returns undefined for
 * unknown files.
 */
export function pageResponse(name: string, mode: PageMode): Response | undefined {
  const file = name === "" ? "page.html" : name;
  const asset = Object.hasOwn(ASSETS, file) ? ASSETS[file] : undefined;
  if (asset === undefined) return undefined;
  const body = file === "page.html" ? asset.body.replace('data-mode="member"', `data-mode="${mode}"`) : asset.body;
  return new Response(body, { headers: { ...HEADERS, "content-type": asset.type } });
}
