/** For `deno serve --parallel` with two threads. One has work that ends well after the other's member has closed. */

import { Democracy } from "../../../mod.ts";

const alone = { source: "127.0.0.1:0", peers: [], timeout: 60_000, quarantine: "until-idle" };
const member = new Democracy({ ...alone, signals: ["SIGTERM"] });
const channel = new BroadcastChannel("threads");
const heard = new Promise((resolve) => channel.onmessage = resolve);
void navigator.locks.request("work", { ifAvailable: true }, (lock) =>
  member.lead(async ({ signal }) => {
    console.log("begins");
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    if (lock === null) return channel.postMessage("closes");
    await heard;
    await new Promise((resolve) => setTimeout(resolve, 500));
    console.log("finishes");
  }));

// As during a migration. Once the module has loaded, Deno listens for the signal itself, and the members end nothing.
await new Promise(() => {});

export default { fetch: () => new Response() };
