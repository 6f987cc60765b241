/**
 * What the modules that run in the sandbox share.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { networkInterfaces, tmpdir } from "node:os";
import { unzipSync } from "node:zlib";

/** Throws outside `runInSandbox`, where an agent could reach more than the mock collector. */
export async function enterSandbox(): Promise<void> {
  if (Deno.pid !== 1 || Object.keys(networkInterfaces()).join() !== "lo") throw new Error("This is not a sandbox");
  // The servers do not run as root.
  await Deno.chmod(tmpdir(), 0o755);
}

/** Starts a server that accepts every agent's reports. `take` returns those since its last call, as one text. */
export function startCollector(): AsyncDisposable & { readonly port: number; take(): string } {
  const reports: string[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const body = Buffer.from(await request.arrayBuffer());
    reports.push(String(request.headers.has("content-encoding") ? unzipSync(body) : body));
    return Response.json({});
  });
  return {
    port: server.addr.port,
    take: () => reports.splice(0).join("\n"),
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
}
