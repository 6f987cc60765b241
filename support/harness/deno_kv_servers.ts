/**
 * Starts a stand-in for a KV Connect server, since no package has Deno's own `denokv`.
 *
 * @module
 */

import { ROOT } from "../base/process.ts";
import { launch, type Server, type ServerOptions } from "./servers.ts";

/** The access token that the server expects by default. */
export const KV_TOKEN = "token-of-the-tests";

/** Starts the program in `kv_connect.ts`. The URL is what `Deno.openKv` takes. */
export function startKvConnect(options: ServerOptions = {}, token: string = KV_TOKEN): Promise<Server> {
  return launch(options, ({ host, port, folder }) => ({
    url: `http://${host}:${port}/`,
    command: [
      Deno.execPath(),
      "run",
      "--quiet",
      "-A",
      "--no-config",
      "--unstable-kv",
      `${ROOT}/support/harness/kv_connect.ts`,
      host,
      String(port),
      `${folder}/kv.sqlite3`,
      token,
    ],
    ready: /Listening/u,
    crash: "SIGKILL",
  }));
}
