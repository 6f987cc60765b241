import { setTimeout as sleep } from "node:timers/promises";
import { Democracy } from "@polis/democracy";
import { options } from "./options.ts";

const democracy = new Democracy(options);
await democracy.ready;

const listener = new Worker(new URL("./listener.ts", import.meta.url), { type: "module" });

const port = Number(Deno.args[0] ?? Deno.env.get("PORT") ?? 3000);
const server = Deno.serve({ hostname: "127.0.0.1", port }, () => Response.json({ leading: democracy.isLeader() }));

Deno.addSignalListener("SIGINT", () => democracy.close({ graceful: true }));
Deno.addSignalListener("SIGTERM", () => democracy.close({ graceful: true }));

// Runs each time this process becomes the leader, and resolves when the member closes.
await democracy.whileLeading(async ({ token, signal }) => {
  while (!signal.aborted) {
    console.log(`Sending invoices under token ${token}`);
    await sleep(1000, undefined, { signal });
  }
});

await server.shutdown();
listener.terminate();
