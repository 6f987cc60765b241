/**
 * `democracy join` and `democracy sidecar`: run a member until the program exits.
 *
 * @module
 */

import { canonicalHost } from "../base/address.ts";
import type { Answer, Listening } from "../sidecar/listen.ts";
import { DEFAULT_HTTP, formatHttpAddress, type HttpAddress, parseHttpAddress } from "../sidecar/http_address.ts";
import { type Member, startMember } from "./member.ts";
import { type Format, report } from "./report.ts";
import type { Environment, Values } from "./settings.ts";
import { complain, endingSignal, isTerminal, say } from "./terminal.ts";

/** Parameters of {@linkcode join}. */
export interface Joining {
  readonly values: Values;
  readonly environment: Environment;
  /** Whether to serve HTTP even if no HTTP address is configured. */
  readonly serves: boolean;
}

/** Runs a member until a signal ends it; resolves with the exit code. */
export async function join({ values, environment, serves }: Joining): Promise<number> {
  const format: Format = values.format === "text" || (values.format === undefined && isTerminal()) ? "text" : "json";
  const http = values.http ?? (serves ? formatHttpAddress(DEFAULT_HTTP) : undefined);
  const signal = endingSignal();
  // Bind before the member starts. Otherwise, if the address is in use, every restart could briefly elect this member.
  const door = http === undefined ? undefined : await openDoor(parseHttpAddress(String(http)));
  let member: Member | undefined;
  try {
    member = await startMember(values, environment);
    const { democracy } = member;
    report(democracy, format, say);
    const failed = new Promise<1>((resolve) => democracy.once("error", () => resolve(1)));
    await door?.serve(member, values);
    await democracy.ready;
    return await Promise.race([failed, signal.received.then(() => 0)]);
  } finally {
    const graceful = signal.name() === "SIGTERM";
    door?.end();
    // Close the member first, so that event subscribers see the resignation and open connections cannot delay the
    // handover.
    await member?.close({ graceful });
    await door?.close();
    signal.release();
  }
}

/** An HTTP server that is bound but responds with 503 until the member exists. */
interface Door {
  serve(member: Member, values: Values): Promise<void>;
  /** Marks the member as shutting down. The server still answers requests. */
  end(): void;
  close(): Promise<void>;
}

async function openDoor(address: HttpAddress): Promise<Door> {
  const { createApp, listen, Sidecar } = await import("../sidecar/mod.ts");
  let answer: Answer = () => new Response("starting\n", { status: 503 });
  const listening: Listening = await listen((request, client) => answer(request, client), address);
  const endings: (() => void)[] = [];
  let served: InstanceType<typeof Sidecar> | undefined;
  return {
    end: () => served?.end(),
    async serve({ democracy, cluster, timeout }, { resignToken, ui, httpHosts, elections }): Promise<void> {
      const sidecar = served = new Sidecar({
        democracy,
        cluster,
        timeout,
        elections: Array.isArray(elections) ? elections : [],
      });
      endings.push(() => sidecar.stop());
      const page = ui === true ? await openPage({ democracy, cluster, timeout }) : undefined;
      if (page !== undefined) endings.push(page.stop);
      const app = createApp(sidecar, {
        hosts: [address.host, ...Array.isArray(httpHosts) ? httpHosts : []].filter((host) => !canonicalHost(host)),
        ...(typeof resignToken === "string" && resignToken !== "" ? { resignToken } : {}),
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

async function openPage(options: Pick<Member, "democracy" | "cluster" | "timeout">) {
  const { MemberPage, mountPage } = await import("../ui/mod.ts");
  const page = new MemberPage(options);
  return { mount: (app: Parameters<typeof mountPage>[0]) => mountPage(app, page), stop: () => page.stop() };
}
