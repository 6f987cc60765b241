/** For `deno serve --parallel` with two threads. One makes its member only while a signal closes the other's. */

import { Democracy } from "../../../mod.ts";

const join = () =>
  new Democracy({ source: "127.0.0.1:0", peers: [], timeout: 60_000, quarantine: "until-idle", signals: ["SIGTERM"] });
const channel = new BroadcastChannel("threads");
const heard = new Promise((resolve) => channel.onmessage = resolve);
void navigator.locks.request("work", { ifAvailable: true }, async (lock) => {
  if (lock === null) {
    await heard;
    await join().ready;
    return channel.postMessage("has joined");
  }
  await join().lead(async ({ signal }) => {
    signal.addEventListener("abort", () => setInterval(() => channel.postMessage("closes"), 50));
    Deno.kill(Deno.pid, "SIGTERM");
    await heard;
  });
});

// As during a migration. Once the module has loaded, Deno listens for the signal itself, and the members end nothing.
await new Promise(() => {});

export default { fetch: () => new Response() };
