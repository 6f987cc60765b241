/**
 * Mounts a member's page at `/ui/`.
 *
 * @module
 */

import type { Board } from "./board.ts";
import type { MemberPage } from "./member_page.ts";
import { jobsResponse } from "./respond.ts";

/** The parts of a Hono context that the routes use. `client` identifies who has sent the request. */
interface Context {
  readonly req: { readonly path: string; readonly url: string };
  readonly env: { readonly client: string };
}

/** The minimal router interface. Hono satisfies it. */
export interface Router {
  get(path: string, handler: (context: Context) => Response | Promise<Response>): unknown;
}

const PATH = "/ui/";

/** Adds the page to a server. */
export function mountPage(router: Router, page: MemberPage, board: Board): void {
  // A relative redirect also works behind a proxy that adds a path prefix.
  router.get("/ui", () => new Response(null, { status: 308, headers: { location: "ui/" } }));
  router.get(`${PATH}jobs`, ({ req }) => jobsResponse(board, new URL(req.url).searchParams, false));
  router.get(
    `${PATH}*`,
    ({ req, env }) =>
      page.respond(req.path.slice(PATH.length), env.client) ?? new Response("Not found\n", { status: 404 }),
  );
}
