/**
 * The HTTP server of a command that runs a member. Bind it before the member starts. Otherwise, if the address is in
 * use, every restart could briefly elect this member.
 *
 * @module
 */

import { canonicalHost } from "../../base/address.ts";
import { parseHttpAddress } from "../../sidecar/http_address.ts";
import type { Answer, Listening } from "../../sidecar/listen.ts";
import type { ClientWaits } from "../../sidecar/served_election.ts";
import type { Member } from "./member.ts";
import type { Values } from "../settings/settings.ts";
import { complain } from "../output/terminal.ts";

/** An HTTP server that is bound but responds with 503 until the member exists. */
export interface HttpServer {
  /** Without `waits`, the clients only watch. */
  serve(member: Member, values: Values, waits?: ClientWaits): Promise<void>;
  /** Marks the member as shutting down. The server still answers requests. */
  end(): void;
  close(): Promise<void>;
}

/** Binds the address, given as `--http` takes it. */
export async function openHttpServer(http: string): Promise<HttpServer> {
  const address = parseHttpAddress(http);
  const { createApp, listen, Sidecar } = await import("../../sidecar/mod.ts");
  let answer: Answer = () => new Response("starting\n", { status: 503 });
  const listening: Listening = await listen((request, client) => answer(request, client), address);
  const endings: (() => void)[] = [];
  let served: InstanceType<typeof Sidecar> | undefined;
  return {
    end: () => served?.end(),
    async serve({ democracy, cluster, timeout }, values, waits): Promise<void> {
      const { resignToken, ui, httpHosts = [], elections } = values;
      const sidecar = served = new Sidecar({
        democracy,
        cluster,
        timeout,
        elections: elections ?? [],
        waits,
      });
      endings.push(() => sidecar.stop());
      const page = ui === true ? (await import("./page_routes.ts")).pageRoutes(democracy) : undefined;
      if (page !== undefined) endings.push(page.stop);
      const app = createApp(sidecar, {
        hosts: [address.host, ...httpHosts].filter((host) => !canonicalHost(host)),
        // The page shows all that `/state` does.
        isShared: httpHosts.length > 0 || page !== undefined,
        ...(resignToken ? { resignToken } : {}),
        ...(page === undefined ? {} : { extend: page.mount }),
      });
      answer = (request, client) => app.fetch(request, { client });
      complain(`serving http://${listening.address}`);
      if (page !== undefined) complain(`a status page is at http://${listening.address}/ui/`);
    },
    close(): Promise<void> {
      for (const end of endings) end();
      return listening.close();
    },
  };
}
