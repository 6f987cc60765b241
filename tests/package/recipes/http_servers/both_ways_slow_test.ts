/**
 * A forwarded request equals a direct one, in each server of the manual that needs no build. The nightly files for
 * NestJS, Next.js and the workers make the same comparison.
 */

import { OUTPUT } from "../../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../../support/base/runtimes.ts";
import { sampleOf } from "../../../../support/base/full_run.ts";
import { makeAuthority, makeCertificate } from "../../../kubernetes/fake/certificate.ts";
import { PACKAGES, WITH_MIDDLEWARE, writeSnippet } from "./middleware.ts";
import { assertSameBothWays } from "./scenes.ts";
import { MIRROR, MIRROR_IN_EXPRESS, Service } from "./service.ts";

const DENO = [Deno.execPath(), "run", "--quiet", "-A"];
const BUN = [(await fetchRuntime("Bun", "1", OUTPUT)).program];
const ADDRESS = '{ port: Number(process.env.PORT), hostname: "127.0.0.1" }';
const TLS = "{ allowHTTP1: true, key: process.env.KEY, cert: process.env.CERTIFICATE }";
const PROXIES = '["127.0.0.5", "127.0.0.0/30"]';

const EXPRESS = [...WITH_MIDDLEWARE.Express, MIRROR_IN_EXPRESS];
const FASTIFY = [...WITH_MIDDLEWARE.Fastify, [
  "leaderRoutes.post(",
  "leaderRoutes.register(mirror.fastifyMirror).post(",
]];
const HONO = ["const server", 'app.all("/orders/mirror/*", toLeader, (c) => mirror.fetchMirror(c.req.raw));\n$&'];
/** Only this helper's stream passes `compress()` at once. Hono's Node adapter cannot send it in HTTP/2. */
const STREAM_TEXT = [
  "mirror.fetchMirror(",
  `c.req.header("x-reply") === "endless"
    ? import("hono/streaming").then(({ streamText }) => streamText(c, (text) => new Promise(() => text.write("begun"))))
    : $&`,
];
const USUAL_HONO = [...WITH_MIDDLEWARE.Hono, HONO, STREAM_TEXT];
const BARE = "onLeader(democracy, mirror.fetchMirror)";
const inDeno = (handler) => ["serve({ fetch", `Deno.serve(${ADDRESS}, ${handler}); // `];
const inBun = (handler) => ["serve({ fetch", `Bun.serve({ ...${ADDRESS}, fetch: ${handler} }); // `];
const trusting = (setting) => ["app.post(", `app.set("trust proxy", ${setting});\n$&`];

/**
 * Each server's snippet, the changes to it, its command, and the options of `both_ways.mjs`. The file names that are
 * left out in HTTP/2 are those that Node on the leader writes as other bytes in HTTP/1.1.
 */
const SERVERS = {
  "Express": { snippet: "Express", changes: EXPRESS },
  "Express in Deno": { snippet: "Express", changes: EXPRESS, command: DENO },
  "Express in Bun": { snippet: "Express", changes: EXPRESS, command: BUN },
  "Express that lists its proxies": { snippet: "trust proxy", changes: [MIRROR_IN_EXPRESS], trustsProxies: true },
  "Express that counts its proxies": {
    snippet: "Express",
    changes: [MIRROR_IN_EXPRESS, trusting(1)],
    trustsProxies: true,
  },
  "Fastify": { snippet: "Fastify", changes: FASTIFY },
  "Fastify that lists its proxies, in HTTP/2": {
    snippet: "Fastify",
    changes: [...FASTIFY, ["Fastify()", `Fastify({ trustProxy: ${PROXIES}, http2: true, https: ${TLS} })`]],
    trustsProxies: true,
    http2: "https",
    except: "file name.*text|file with a length",
  },
  "Fastify that lists its proxies": {
    snippet: "Fastify",
    changes: [...FASTIFY, ["Fastify()", `Fastify({ trustProxy: ${PROXIES} })`]],
    trustsProxies: true,
  },
  "Koa": {
    snippet: "Koa",
    changes: [[
      "new Koa().use(mount(",
      '$&"/orders/mirror", (ctx) => (ctx.respond = false, mirror.nodeMirror(ctx.req, ctx.res)))).use(mount(',
    ]],
  },
  "Hono": { snippet: "Hono", changes: USUAL_HONO },
  "Hono in HTTP/2": {
    snippet: "Hono",
    changes: [
      HONO,
      ["serve({", `$& createServer: (await import("node:http2")).createSecureServer, serverOptions: ${TLS},`],
    ],
    http2: "https",
    except: "file name.*stream",
  },
  "Hono in Deno": { snippet: "Hono", changes: [...USUAL_HONO, inDeno("app.fetch")], command: DENO },
  "Hono in Bun": { snippet: "Hono", changes: [...USUAL_HONO, inBun("app.fetch")], command: BUN },
  "Deno.serve": { snippet: "Hono", changes: [inDeno(BARE)], command: DENO },
  // The leader itself sends a body in response to HEAD, which the client refuses.
  "Deno.serve in HTTP/2": { snippet: "Hono", changes: [inDeno(BARE)], command: DENO, http2: "http", except: "^HEAD" },
  "Bun.serve": { snippet: "Hono", changes: [inBun(BARE)], command: BUN },
};

Deno.test("a request gives the same result through a follower as on the leader", async (t) => {
  await using service = new Service();
  await service.prepare(PACKAGES);
  service.edit("democracy.mjs", "`http:", "`${process.env.SCHEME}:");
  const authority = makeAuthority("shop");
  const { certificate, key } = makeCertificate(1, authority);
  service.write("authority.pem", authority.certificate);
  const variables = { NODE_EXTRA_CA_CERTS: "authority.pem", KEY: key, CERTIFICATE: certificate, SESSION_SECRET: "a" };
  for (
    const [name, { snippet, changes, command = ["node"], ...options }] of sampleOf(
      SERVERS,
      "Express that lists its proxies",
      "Fastify",
      "Koa",
      "Hono in HTTP/2",
      "Deno.serve",
      "Bun.serve",
    )
  ) {
    await t.step(name, async () => {
      writeSnippet(service, snippet, MIRROR, ...changes);
      const pair = await service.startPair([...command, "server.mjs"], {
        ...variables,
        SCHEME: options.http2 ?? "http",
        TRUSTS_PROXIES: options.trustsProxies ? "true" : "",
      });
      await assertSameBothWays(service, pair, options);
    });
  }
});
