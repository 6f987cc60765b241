/**
 * The snippets that need no build.
 *
 * @module
 */

import { docBlock } from "../../../../support/harness/doc_pages.ts";
import { GATED, LISTEN, ORIGIN, USUAL } from "./service.ts";

export const PACKAGES = [
  "express",
  "cookie-session",
  "fastify",
  "hono",
  "@hono/node-server",
  "koa",
  "koa-mount",
  "@koa/bodyparser",
  ...USUAL.packages,
  ...["@fastify/compress", "@fastify/cors", "@koa/cors", "koa-compress"],
];

export const SNIPPETS = {
  Express: { text: await docBlock("js", "// server_express.mjs"), edits: [LISTEN] },
  Fastify: {
    text: await docBlock("js", "// server_fastify.mjs"),
    edits: [['8080, host: "0.0.0.0"', 'Number(process.env.PORT), host: "127.0.0.1"']],
  },
  Hono: {
    text: await docBlock("js", "// server_hono.mjs"),
    edits: [["8080", 'Number(process.env.PORT), hostname: "127.0.0.1"']],
  },
  Koa: { text: await docBlock("js", "// server_koa.mjs"), edits: [LISTEN] },
  "trust proxy": {
    text: await docBlock("js", "// server_login.mjs"),
    // The test is the proxy. A follower's connections come from 127.0.0.1.
    edits: [LISTEN, ['"10.0.0.5", "10.244.0.0/16"', '"127.0.0.5", "127.0.0.0/30"']],
    client: { path: "/login", localAddress: "127.0.0.5", headers: { "x-forwarded-proto": "https" } },
    cookies: ["session", "session.sig"],
  },
};

const COOKIES = '"set-cookie", ["language=en", "theme=dark"]';
const IN_EXPRESS = [["express()", `$&.use(${USUAL.middleware})`]];

/** The changes that give each snippet its framework's compression and CORS, and two cookies. */
export const WITH_MIDDLEWARE = {
  Express: IN_EXPRESS,
  Fastify: [[
    "app.register(",
    `await app.register(import("@fastify/cors"), { origin: true }).register(import("@fastify/compress"));
    app.addHook("onRequest", async (_, reply) => void reply.header(${COOKIES}));
    app.addHook("onClose", async () => (await import("./orders.mjs")).log("closed"));
    $&`,
  ]],
  Hono: [
    [
      "new Hono()",
      `$&.use((await import("hono/compress")).compress(), (await import("hono/cors")).cors({ origin: "${ORIGIN}" }))`,
    ],
    [
      "toLeader,",
      '$& ...["language=en", "theme=dark"].map((text) => (c, next) => (c.header("set-cookie", text, { append: true }), next())),',
    ],
  ],
  Koa: [[
    ".use(mount(",
    `.use((await import("koa-compress")).default()).use((await import("@koa/cors")).default({ origin: "${ORIGIN}" }))
      .use((ctx, next) => (ctx.set(${COOKIES}), next()))$&`,
  ], ["if (request.url", `response.setHeader("access-control-allow-origin", "${ORIGIN}"); $&`]],
  "trust proxy": IN_EXPRESS,
};

/** Writes a snippet to `server.mjs`. Each change is a text and its replacement. */
export function writeSnippet(service, name, ...changes) {
  const { text, edits, client = { path: "/orders" } } = SNIPPETS[name];
  service.client = client;
  service.write("accounts.mjs", 'export { saveOrder as logIn } from "./orders.mjs";');
  service.write("server.mjs", text);
  for (const [from, to] of [GATED, ...edits, ...changes]) service.edit("server.mjs", from, to);
}

/** Starts two replicas of a snippet in Node. */
export function startSnippet(service, name, ...changes) {
  writeSnippet(service, name, ...changes);
  return service.startPair(["node", "server.mjs"], { SESSION_SECRET: "for the test" });
}
