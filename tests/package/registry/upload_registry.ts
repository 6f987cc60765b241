/**
 * A registry on loopback that takes uploads as npm and JSR do from a person. It asks for approval in the browser, and
 * grants it at once.
 *
 * @module
 */

import { gunzipSync } from "node:zlib";

/** What a registry has received. */
export interface Uploads {
  /** npm's document of the package. */
  npm?: Record<string, unknown>;
  /** JSR's tar archive, as text. */
  jsr?: string;
}

const TOKEN = "approved";

/** Takes uploads of the package `name`, of which npm has a placeholder. Downloads of others are sent to `downloads`. */
export function startUploadRegistry(
  name: string,
  downloads: string,
): AsyncDisposable & { readonly url: string; readonly uploads: Uploads } {
  const uploads: Uploads = {};
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const { origin, pathname } = new URL(request.url);
    const route = `${request.method} ${decodeURIComponent(pathname)}`;
    const body = await request.bytes();
    const doneUrl = `${origin}/-/done`;
    switch (route) {
      case "POST /-/v1/login":
        return Response.json({ loginUrl: doneUrl, doneUrl });
      case "GET /-/done":
      case "POST /api/authorizations/exchange":
        return Response.json({ token: TOKEN, user: { name: "owner" } });
      case "POST /api/authorizations":
        return Response.json({ verificationUrl: doneUrl, code: "code", exchangeToken: TOKEN, pollInterval: 0 });
      case `GET /${name}`:
        return Response.json({
          name,
          "dist-tags": { latest: "0.0.0" },
          versions: { "0.0.0": { name, version: "0.0.0" } },
        });
      case `PUT /${name}`:
        if (request.headers.get("npm-otp") !== TOKEN) {
          return Response.json({ authUrl: doneUrl, doneUrl }, { status: 401, headers: { "www-authenticate": "OTP" } });
        }
        uploads.npm = JSON.parse(new TextDecoder().decode(body));
        return Response.json({});
      case `GET /api/scopes/${name.slice(1).replace("/", "/packages/")}`:
        return Response.json({});
    }
    if (route.startsWith("POST /api/scopes/")) {
      uploads.jsr = gunzipSync(body).toString();
      return Response.json({ id: "task", status: "success" });
    }
    if (/^GET \/(@[\w.-]+\/)?[\w.-]+(\/-\/.+\.tgz)?$/u.test(route)) {
      return Response.redirect(downloads.replace(/\/$/u, "") + pathname);
    }
    return new Response("not found", { status: 404 });
  });
  return { url: `http://127.0.0.1:${server.addr.port}/`, uploads, [Symbol.asyncDispose]: () => server.shutdown() };
}
