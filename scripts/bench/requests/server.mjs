/** The settings and the server of a replica or a proxy. The program's argument is the settings. */

import { createServer } from "node:http";
import process from "node:process";

export const settings = JSON.parse(process.argv[2]);
const { form, address } = settings;
const { hostname, port } = new URL(`http://${address}`);
const adapter = form === "Hono" ? await import("@hono/node-server") : undefined;

export const tell = (line) => console.log(JSON.stringify(line));

/** Reports in a later turn, when the drain has added its listeners. */
function onListen() {
  setTimeout(() => tell({ isReady: true }));
}

export const place = { hostname, port: Number(port), onListen };

export function listen(handle) {
  if (form === "Deno") return Deno.serve(place, handle);
  if (form === "Bun") {
    onListen();
    return Bun.serve({ hostname, port: place.port, fetch: handle });
  }
  return createServer(adapter?.getRequestListener(handle) ?? handle).listen(place.port, hostname, onListen);
}

process.stdin.on("end", () => process.exit(1)).resume();
