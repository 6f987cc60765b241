/** A machine whose name server is on loopback. */

import { askAddresses, type NamesOptions } from "../../src/transport/names.ts";
import { NameServer } from "./name_server.ts";

export const NEVER = new AbortController().signal;

interface Bench extends AsyncDisposable {
  readonly server: NameServer;
  readonly fallen: string[];
  ask(host: string, signal?: AbortSignal): Promise<readonly string[]>;
}

/** Simulates a machine with its own resolver files, one name server, and a getaddrinfo that resolves one name. */
export async function bench(files: { readonly hosts?: string; readonly config?: string } = {}): Promise<Bench> {
  const server = await NameServer.start();
  const folder = await Deno.makeTempDir({ prefix: "democracy_" });
  const fallen: string[] = [];
  await Deno.writeTextFile(`${folder}/hosts`, files.hosts ?? "10.0.0.1 alpha\n");
  await Deno.writeTextFile(`${folder}/config`, files.config ?? "search shop.example example\noptions ndots:2\n");
  const options: NamesOptions = {
    servers: [server.address],
    hosts: `${folder}/hosts`,
    config: `${folder}/config`,
    fallback: (host) => {
      fallen.push(host);
      return host === "printer.local" ? Promise.resolve(["10.0.0.99"]) : Promise.reject(new Error(`ENOTFOUND ${host}`));
    },
  };
  return {
    server,
    fallen,
    ask: (host, signal = NEVER) => askAddresses(host, signal, options),
    [Symbol.asyncDispose]: async () => {
      await server[Symbol.asyncDispose]();
      await Deno.remove(folder, { recursive: true });
    },
  };
}
