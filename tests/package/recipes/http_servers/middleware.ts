/**
 * The snippets that need no build.
 *
 * @module
 */

import { docBlock } from "../../../doc_pages.ts";
import { LISTEN } from "./service.ts";

export const PACKAGES = [
  "express@^5",
  "cookie-session@^2",
  "fastify@^5",
  "koa@^3",
  "koa-mount@^4",
  "@koa/bodyparser@^6",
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

/** Starts two replicas of a snippet. Each change is a text and its replacement. */
export function startSnippet(service, name, ...changes) {
  const { text, edits, client = { path: "/orders" } } = SNIPPETS[name];
  service.client = client;
  service.write("accounts.mjs", 'export { saveOrder as logIn } from "./orders.mjs";');
  service.write("server.mjs", text);
  for (const [from, to] of [...edits, ...changes]) service.edit("server.mjs", from, to);
  return service.startPair(["node", "server.mjs"], { SESSION_SECRET: "for the test" });
}
