/** For `deno serve`. The signal comes during a request, whose answer waits for the member's close. */

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Democracy } from "../../../mod.ts";

const alone = { source: "127.0.0.1:0", peers: [], timeout: 60_000, quarantine: "until-idle" };
const member = new Democracy({ ...alone, signals: ["SIGTERM"] });

export default {
  onListen: ({ port }) => fetch(`http://127.0.0.1:${port}`).then((response) => response.text()).then(console.log),
  async fetch() {
    await member.lead(({ signal }) => (Deno.kill(Deno.pid, "SIGTERM"), once(signal, "abort")));
    await member.close();
    await sleep(200);
    return new Response("answered");
  },
};
