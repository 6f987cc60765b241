/**
 * Runs the programs of docs/guides/state-in-memory.md on three replicas, with Postgres. Only their addresses, their
 * witness and their timing change. In Deno, the Hono server's first `clone()` prints a harmless notice about
 * `request.signal`.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { request } from "node:http";
import process from "node:process";
import { text } from "node:stream/consumers";
import { OUTPUT } from "../../../../scripts/build_npm.ts";
import { capture } from "../../../../support/base/process.ts";
import { fetchRuntime } from "../../../../support/base/runtimes.ts";
import { docBlock } from "../../../../support/harness/doc_pages.ts";
import { sleep } from "../../../../support/harness/waiting.ts";
import { LISTEN, Service } from "../http_servers/service.ts";

export const VERSIONS = {
  stores: await docBlock("js", "// rooms.mjs: stores"),
  saves: await docBlock("js", "// rooms.mjs: saves"),
};
export const SERVERS = {
  Express: ["node", "rooms_express.mjs"],
  Hono: ["node", "rooms_hono.mjs"],
  Deno: [Deno.execPath(), "run", "--quiet", "-A", "rooms_deno.ts"],
  Bun: [(await fetchRuntime("Bun", "1", OUTPUT)).program, "rooms_bun.ts"],
  sockets: ["node", "rooms_sockets.mjs"],
};
export const ROOMS = Array.from({ length: 40 }, (_, n) => `room-${n}`);

export const CLIENTS = 6;

/** The manual's `shardOf` as an expression of SQL. */
export const shardOfSql = (room) => `'rooms-' || get_byte(sha256(convert_to(${room}, 'UTF8')), 3) % 64`;

const ADDRESS = 'port: Number(process.env.PORT), hostname: "127.0.0.1"';
/** The ms for which the route still has a replica after its SIGTERM. */
const LAG = 300;

/** Returns the status and text of a response, on a new connection. If that fails, the status is the error's code. */
export async function ask({ port }, method, path, body = undefined) {
  try {
    const call = request({ host: "127.0.0.1", port, method, path, agent: false }).end(body);
    const [response] = await once(call, "response");
    return { status: response.statusCode, text: await text(response) };
  } catch (error) {
    return { status: error.code ?? error.message };
  }
}

export class Rooms extends Service {
  /** The replicas that get requests. */
  route = [];
  /** The highest count that a response has confirmed, and the number of such responses, by room. */
  confirmed = new Map();
  #url;

  /** Installs the programs, and creates their table in the database at `url`. */
  async prepareFor(url) {
    this.#url = url;
    await this.prepare(["express", "hono", "@hono/node-server", "pg", "ws"]);
    this.edit("democracy.mjs", "metadata: {", "metadata: { socketUrl: `ws://127.0.0.1:${process.env.PORT}`,");
    const hono = await docBlock("js", "// rooms_hono.mjs");
    this.add(hono, await docBlock("js", "// rooms_store.mjs"));
    this.add(await docBlock("js", "// rooms_express.mjs"), await docBlock("js", "// rooms_sockets.mjs"));
    this.write("invites.mjs", "export const roomOfInvite = async (code) => code.match(/^to-(.*)/)?.[1];");
    for (const file of ["rooms_express.mjs", "rooms_sockets.mjs"]) this.edit(file, ...LISTEN);
    this.edit("rooms_hono.mjs", "port: 8080", ADDRESS);
    const app = hono.slice(0, hono.indexOf("const server")).replace(/import \{ serve.*/u, "");
    const shutdown = (await docBlock("ts", "// drain.ts")).replace(
      /[^]*(?=let isDraining)/u,
      "const handle = app.fetch;",
    );
    const inBun = shutdown.replace(/const server.*/u, await docBlock("ts", "const server = Bun.serve"));
    this.write("rooms_deno.ts", app + shutdown.replace("port: 3000", ADDRESS));
    this.write("rooms_bun.ts", app + inBun.replace("port: 3000", `${ADDRESS}, idleTimeout: 60`));
    await this.sql(await docBlock("sql", "CREATE TABLE rooms"));
  }

  async sql(statement) {
    const { code, stdout, stderr } = await capture("psql", [this.#url, "-Atqc", statement]);
    assertEquals(code, 0, stderr);
    return stdout;
  }

  /** Starts three replicas with a table that has only the rows of the statement `fill`. */
  async begin(version, server, fill = "") {
    await this.reset();
    await this.sql(`DROP TABLE IF EXISTS _democracy.democracy_fence; TRUNCATE rooms; ${fill}`);
    this.confirmed.clear();
    this.write("rooms.mjs", VERSIONS[version]);
    this.route = await Promise.all([0, 1, 2].map(() => this.addReplica(server)));
  }

  async addReplica(server) {
    const replica = await this.serve(SERVERS[server], { DATABASE_URL: this.#url });
    await this.logged("joined", replica);
    return replica;
  }

  /** Replaces each replica, as a Deployment does. Resolves once the old ones have ended. */
  async deploy(server) {
    const ends = [];
    for (const [index, old] of [...this.route].entries()) {
      const next = await this.addReplica(server);
      ends.push(once(old.child, "exit"));
      process.kill(old.pid, "SIGTERM");
      await sleep(LAG);
      this.route[index] = next;
    }
    assertEquals((await Promise.all(ends)).map(([code]) => code), [0, 0, 0], this.output);
  }

  confirm(room, count) {
    const { highest = 0, responses = 0 } = this.confirmed.get(room) ?? {};
    this.confirmed.set(room, { highest: Math.max(highest, count), responses: responses + 1 });
  }

  /** Has each client call `client` again and again, until `act` has ended. */
  async during(act, client) {
    const over = new AbortController();
    let sent = 0;
    const clients = Array.from({ length: CLIENTS }, async () => {
      for (; !over.signal.aborted; await sleep(50)) {
        await client(this.route[sent % this.route.length], ROOMS[sent++ % ROOMS.length], over.signal);
      }
    });
    await act().finally(() => (over.abort(), Promise.all(clients)));
  }

  /** The clients post to all rooms and replicas during `act`. Returns the failures. Nobody retries. */
  async postDuring(act) {
    const failures = [];
    await this.during(act, async (replica, room) => {
      const { status, text } = await ask(replica, "POST", `/rooms/${room}`);
      if (status === 200) this.confirm(room, Number(text));
      else failures.push({ status, pid: replica.pid });
    });
    return failures;
  }

  /** Stops all replicas together, and returns the rooms of which the table lacks a confirmed write. */
  async stopAndFindLosses() {
    await Promise.all(this.route.map(({ child }) => (process.kill(child.pid, "SIGTERM"), once(child, "exit"))));
    const stored = JSON.parse(
      await this.sql("SELECT json_object_agg(room, count) FROM rooms WHERE room LIKE 'room-%'"),
    );
    return [...this.confirmed].filter(([room, { highest, responses }]) =>
      !(stored[room] >= Math.max(highest, responses))
    );
  }
}
