/**
 * Serves the page locally for the demo and the simulator.
 *
 * @module
 */

import { type PageMode, pageResponse } from "../../src/ui/respond.ts";

/** The default port. */
export const DEFAULT_PORT = 4041;

/** A running page server. */
export interface PageServer {
  readonly url: string;
  close(): Promise<void>;
}

/** Handles a request from the page. Returns undefined for unknown names. */
export type Answer = (name: string, request: Request) => Response | undefined | Promise<Response | undefined>;

/**
 * Serves the page on 127.0.0.1 only. Rejects other origins and hosts, because any site can resolve its name to
 * 127.0.0.1 and the demo kills processes.
 *
 * Throws an actionable error if the port is in use.
 */
export function servePage(mode: PageMode, port: number, answer: Answer): PageServer {
  let host = "";
  const respond = async (request: Request): Promise<Response> => {
    const { searchParams } = new URL(request.url);
    const origin = request.headers.get("origin");
    if (request.headers.get("host") !== host || (origin !== null && origin !== `http://${host}`)) {
      return new Response("Forbidden host or origin\n", { status: 403 });
    }
    const name = searchParams.get("part") ?? "";
    const page = request.method === "GET" ? pageResponse(name, mode) : undefined;
    return page ?? await answer(name, request) ?? new Response("Not found\n", { status: 404 });
  };
  let server: Deno.HttpServer<Deno.NetAddr>;
  try {
    server = Deno.serve({ hostname: "127.0.0.1", port, onListen: () => {} }, respond);
  } catch (error) {
    if (!(error instanceof Deno.errors.AddrInUse)) throw error;
    throw new Error(`Cannot serve the page: port ${port} is taken; choose another with "--port"`, { cause: error });
  }
  host = `127.0.0.1:${server.addr.port}`;
  return { url: `http://${host}/`, close: () => server.shutdown() };
}
