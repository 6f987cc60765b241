/**
 * Runs a snippet of docs/guides/http-servers.md on several replicas. Only its addresses, its witness and its timing
 * change.
 *
 * @module
 */

import { once } from "node:events";
import { request } from "node:http";
import { buffer } from "node:stream/consumers";
import { brotliDecompressSync, gunzipSync } from "node:zlib";
import { docBlock } from "../../../../support/harness/doc_pages.ts";
import { freePort } from "../../../../support/harness/servers.ts";
import { Project } from "../project.ts";

export const LOCAL = '...local("shop"), timeout: 4000, patience: 60_000';
export const OBSERVE = 'import { observe } from "./orders.mjs";\nobserve(democracy);\n';
export const LISTEN = ["listen(8080)", 'listen(Number(process.env.PORT), "127.0.0.1")'];

/** Makes a snippet use the `drain` of orders.mjs. */
export const GATED = ["import { drain", 'import { drain } from "./orders.mjs";\nimport { drain as ungated'];
/** Lets a snippet use `mirror.mjs`. */
export const MIRROR = ["import ", 'import * as mirror from "./mirror.mjs";\n$&'];
export const MIRROR_IN_EXPRESS = [
  "app.post(",
  'app.use("/orders/mirror", leaderMiddleware(democracy), mirror.nodeMirror);\n$&',
];
export const ORIGIN = "https://shop.example";
/** The usual middleware of Express, and two cookies, as arguments of `app.use`. */
export const USUAL = {
  packages: ["compression", "cors"],
  middleware: `(await import("compression")).default(), (await import("cors")).default({ origin: true }),
    (_, response, next) => (response.cookie("language", "en").cookie("theme", "dark"), next())`,
};

const BROWSER = { accept: "*/*", "accept-encoding": "gzip, deflate, br", origin: ORIGIN, cookie: "seen=1" };
const DECODERS = { gzip: gunzipSync, br: brotliDecompressSync, identity: (bytes) => bytes };

/** Whether a loopback port accepts connections. */
async function isOpen(port) {
  try {
    (await Deno.connect({ hostname: "127.0.0.1", port })).close();
    return true;
  } catch {
    return false;
  }
}

export class Service extends Project {
  /** The options of `node:http` for each request. */
  client = { path: "/orders" };
  #gates;

  /** Installs `packages`, and writes the files that all snippets import. */
  async prepare(packages) {
    await this.install(packages);
    for (const name of ["orders.mjs", "mirror.mjs", "both_ways.mjs"]) {
      this.write(name, await Deno.readTextFile(new URL(name, import.meta.url)));
    }
    this.add(await docBlock("js", "// democracy.mjs") + OBSERVE);
    this.edit("democracy.mjs", "{ kubernetes }", "{ local }");
    this.edit("democracy.mjs", "democracy/kubernetes", "democracy/witness");
    this.edit("democracy.mjs", "...kubernetes()", LOCAL);
    this.edit("democracy.mjs", "8080", "${process.env.PORT}");
  }

  override async reset() {
    await super.reset();
    this.#gates = crypto.randomUUID();
  }

  /** Lets the processes continue that wait at `gate` of orders.mjs, now or later. */
  open(gate) {
    this.write(`${this.#gates}/${gate}`, "");
  }

  /** Waits until a process has logged a step. */
  logged(type, { pid }) {
    return this.until(`${pid} logs "${type}"`, () => this.steps(type).some((step) => step.pid === pid));
  }

  /** Waits until a port is "open" or "closed". */
  async untilPort(port, wanted) {
    let state, probe;
    await this.until(`port ${port} is ${wanted}`, () => {
      if (state === wanted) return true;
      probe ??= isOpen(port).then((open) => {
        state = open ? "open" : "closed";
        probe = undefined;
      });
    });
  }

  /** Starts a server, and waits until it listens. */
  async serve(command, variables = {}) {
    const port = await freePort();
    const address = { POD_IP: "127.0.0.1", HOSTNAME: "127.0.0.1", PORT: `${port}` };
    const child = this.start(command, { ...variables, ...address, GATES: `${this.folder}/${this.#gates}` });
    await this.untilPort(port, "open");
    return { child, port, pid: child.pid };
  }

  /** Replaces all processes with two replicas. */
  async startPair(command, variables = {}) {
    await this.reset();
    const leader = await this.serve(command, variables);
    await this.logged("elected", leader);
    const follower = await this.serve(command, variables);
    for (const replica of [leader, follower]) await this.logged("joined", replica);
    return { leader, follower };
  }

  /** Posts an order as a browser does, on a new connection. If the connection fails, `status` is the error's code. */
  async order({ port }, kind = "quick") {
    const headers = { ...BROWSER, ...this.client.headers, "content-type": "application/json", "x-kind": kind };
    const call = request({ ...this.client, host: "127.0.0.1", port, method: "POST", headers, agent: false });
    try {
      const [response] = await once(call.end(JSON.stringify({ kind })), "response");
      const { "content-encoding": encoding = "identity", "access-control-allow-origin": origin } = response.headers;
      const body = DECODERS[encoding](await buffer(response));
      const cookies = (response.headers["set-cookie"] ?? []).map((cookie) => cookie.split("=")[0]);
      return {
        status: response.statusCode,
        cookies,
        origin,
        encoding,
        ...response.statusCode === 200 && JSON.parse(body),
      };
    } catch (error) {
      return { status: error.code ?? error.message };
    }
  }
}
