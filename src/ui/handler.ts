/**
 * `page()`, which creates the request handler that an application mounts in its own HTTP server.
 *
 * @module
 */

import type { Democracy } from "../api/democracy.ts";
import { Checks } from "../base/checks.ts";
import { describe } from "../base/errors.ts";
import { requireRuntime } from "../base/runtime.ts";
import { isMember, type PageStore } from "./board.ts";
import { type NodeRequest, type NodeResponse, pageRequestOf, sendTo } from "./node_http.ts";
import { Site } from "./site.ts";

/** Options for {@linkcode page}. */
export interface PageOptions {
  /**
   * Whether everybody who can open the page may trigger, pause and resume jobs, cancel runs and retry firings.
   *
   * @default false
   */
  readonly actions?: boolean;
}

/** A fetch handler that is also Node middleware. It answers every request that it is given, whatever its path. */
export interface Page {
  /**
   * Answers a request of `node:http`, connect or Express.
   *
   * @param request The request.
   * @param response Its response.
   * @param next Called only with an error.
   */
  (request: NodeRequest, response: NodeResponse, next?: (error?: unknown) => void): void;
  /**
   * Answers a request of `Deno.serve`, `Bun.serve`, Hono or the like.
   *
   * @param request The request.
   * @returns The response.
   */
  (request: Request): Promise<Response>;
  /**
   * Disconnects the browsers that have the page open, and answers 503 from now on. A page that was created for a member
   * also closes when that member closes.
   */
  close(): void;
}

/**
 * Creates a web page that shows whether anything is wrong with a cluster, its jobs and its members. It has no login, so
 * mount it behind your own. That login must not depend on the URL's query, which the page's own requests leave out. The
 * page refuses to be shown in a frame.
 *
 * All viewers share the handler's reads of the store, which it makes only while a tab is open, and at most every 2 s. A
 * hidden tab updates only its title, about once a minute. Up to 64 visible tabs can watch at once.
 *
 * If two nginx proxies are chained, give the inner one `proxy_pass_header X-Accel-Buffering;`. Over plain HTTP, the
 * buttons need a proxy to forward `Host` with its port, as nginx does with `proxy_set_header Host $http_host`.
 *
 * @param source A member, or a cluster's name and store. With a name and a store, the page does not join the
 *   cluster, and so shows no live members.
 * @param options Whether the page has buttons.
 * @returns A fetch handler that is also Node middleware, for any path.
 * @throws {TypeError} If an argument is invalid.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { page } from "@polis/democracy/ui";
 * import { local } from "@polis/democracy/witness";
 *
 * await using democracy = new Democracy(local("admin"));
 * const handler = page(democracy, { actions: true });
 * const response = await handler(new Request("http://localhost/admin/cluster"));
 * console.log(response.headers.get("content-type"));
 * ```
 */
export function page(source: Democracy | PageStore, options: PageOptions = {}): Page {
  requireRuntime("create the page");
  checkSource(source);
  const site = new Site(source, hasActionsIn(options));
  function handle(request: Request | NodeRequest, response?: NodeResponse, next?: (error?: unknown) => void): unknown {
    // A second argument alone does not mean Node: servers such as `Deno.serve` pass one to a fetch handler too.
    if (typeof response?.writeHead === "function") {
      site.answer(pageRequestOf(request as NodeRequest)).then((answer) => sendTo(response, answer))
        .catch((error) => next === undefined ? response.destroy() : next(error));
      return;
    }
    const { method, url, headers } = request as Request;
    const { host, searchParams } = new URL(url);
    // An HTTP/2 request has no Host header, so fall back on the host in the URL.
    const header = (name: string): string | null => headers.get(name) ?? (name === "host" ? host : null);
    return site.answer({ method, query: searchParams, header });
  }
  return Object.assign(handle, { close: site.close }) as Page;
}

/**
 * Throws a TypeError unless `source` is a member, or a cluster's name and store. The message never quotes the value,
 * which may be a URL with a password.
 */
function checkSource(source: unknown): void {
  if (isMember(source)) return;
  const { cluster, store } = Object(source);
  const isStore = typeof store?.read === "function" && typeof store.swap === "function";
  if (isStore && typeof cluster === "string" && cluster !== "") return;
  throw new TypeError(
    'Cannot create the page: pass a Democracy, or a name and a store, such as { cluster: "billing", store: postgres(url) }',
  );
}

function hasActionsIn(options: PageOptions): boolean {
  const refuse = (label: string, must: string, value: unknown): never => {
    throw new TypeError(`Cannot create the page: "${label}" must be ${must}, got ${describe(value)}`);
  };
  if (typeof options !== "object" || options === null) refuse("options", "an object", options);
  new Checks("create the page").known(options, ["actions"]);
  const { actions = false } = options;
  return typeof actions === "boolean" ? actions : refuse("actions", "true or false", actions);
}
