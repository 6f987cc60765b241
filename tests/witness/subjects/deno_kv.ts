/// <reference lib="deno.unstable" />
/**
 * Deno KV for the suite that all stores share. A child process needs `--unstable-kv`.
 *
 * @module
 */

import { KV_TOKEN, startKvConnect } from "../../../support/harness/deno_kv_servers.ts";
import { denoKv } from "../../../src/witness/deno_kv.ts";
import type { RunningStore, Subject } from "./subject.ts";

function missing(): Promise<string | undefined> {
  return Promise.resolve("openKv" in Deno ? undefined : "Deno runs without --unstable-kv");
}

function storeAt(location: string, remove: () => Promise<void>): RunningStore {
  const url = `denokv:${location}`;
  return {
    url,
    byUrl: () => Promise.resolve(denoKv(url, { proofs: false })),
    async byClient() {
      const kv = await Deno.openKv(location);
      return { witness: denoKv(kv, { proofs: false }), [Symbol.asyncDispose]: () => Promise.resolve(kv.close()) };
    },
    [Symbol.asyncDispose]: remove,
  };
}

/** A file. In a container, members on its URL warn that it is the container's own. */
export const DENO_KV_FILE: Subject = {
  name: "Deno KV in a file",
  missing,
  async start() {
    const folder = await Deno.makeTempDir({ prefix: "democracy_kv_" });
    return storeAt(`${folder}/kv.sqlite3`, () => Deno.remove(folder, { recursive: true }));
  },
};

/** Deno's remote client, on a stand-in for the server. It sets the token for this process and its children. */
export const DENO_KV_CONNECT: Subject = {
  name: "Deno KV over KV Connect",
  missing,
  async start() {
    Deno.env.set("DENO_KV_ACCESS_TOKEN", KV_TOKEN);
    const server = await startKvConnect();
    return {
      ...storeAt(server.url, () => server[Symbol.asyncDispose]()),
      async restart() {
        await server.stop();
        await server.start();
      },
    };
  },
};
