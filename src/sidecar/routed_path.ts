/**
 * Maps the ways to write an endpoint's path to its route.
 *
 * For compatibility with the leader-elector sidecar, every member answers an unknown path with 200. If `/leader/` were
 * unknown, a load balancer that checks that path would take every member for the leader.
 *
 * @module
 */

import { unescape } from "node:querystring";

const ENDPOINTS: readonly string[] = [
  "/elections",
  "/leader",
  "/healthz",
  "/readyz",
  "/members",
  "/state",
  "/metrics",
  "/events",
  "/sse",
  "/resign",
  "/cordon",
  "/uncordon",
];
/** What may follow an election's name. */
const ACTIONS: readonly string[] = ["leader", "resign"];

/** Stands for every path below `/elections` that lacks a name or an action. */
export const UNKNOWN_ELECTION_PATH = "/elections/unknown";

/**
 * Returns the path to route by. The fixed words of a path match in any case, with percent-encoding, and with surplus
 * slashes. A path below `/elections` becomes `/elections/NAME/ACTION`, with the name as one segment, or else {@linkcode
 * UNKNOWN_ELECTION_PATH}. Other paths stay as they are.
 */
export function routedPath(path: string): string {
  const plain = `/${segmentsOf(wordOf(path)).join("/")}`;
  if (ENDPOINTS.includes(plain)) return plain;
  if (!plain.startsWith("/elections/")) return path;
  const [first = "", ...rest] = segmentsOf(path);
  const action = wordOf(rest.at(-1) ?? "");
  return wordOf(first) === "elections" && rest.length > 1 && ACTIONS.includes(action)
    ? `/elections/${rest.slice(0, -1).join("%2F")}/${action}`
    : UNKNOWN_ELECTION_PATH;
}

function segmentsOf(path: string): string[] {
  return path.split("/").filter((segment) => segment !== "");
}

/** Unlike `decodeURIComponent`, `unescape` accepts a malformed escape. */
function wordOf(text: string): string {
  return unescape(text).toLowerCase();
}
