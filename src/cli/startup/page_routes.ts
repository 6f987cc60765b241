/**
 * The web page in a command's HTTP server, for `--ui`.
 *
 * @module
 */

import type { Democracy } from "../../api/democracy.ts";
import type { SidecarApp } from "../../sidecar/app.ts";
import { Site } from "../../ui/site.ts";
import { textResponse } from "../../ui/respond.ts";

/** Returns a member's page for the path `/ui/`. It has no buttons. */
export function pageRoutes(democracy: Democracy): { mount(app: SidecarApp): void; stop(): void } {
  const site = new Site(democracy, false);
  return {
    mount(app): void {
      // A relative redirect also works behind a proxy that adds a path prefix.
      app.get("/ui", () => new Response(null, { status: 308, headers: { location: "ui/" } }));
      app.get("/ui/", ({ req: { method, url, raw: { headers } }, env: { client } }) => {
        return site.answer({ method, query: new URL(url).searchParams, header: (name) => headers.get(name), client });
      });
      // The sidecar would take a browser's request for any other path for a poll of its program.
      app.get("/ui/*", () => textResponse(404, "Not found"));
    },
    stop: site.close,
  };
}
