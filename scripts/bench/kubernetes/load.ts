/**
 * The scenes that count what a fleet asks of the API server in a minute.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";
import type { Figures, Scene, Stage } from "./scene.ts";

const MINUTE = 60_000;
const READS = ["get", "list", "watch"];

async function calmMinute(stage: Stage): Promise<Record<"reads" | "writes" | "connections", number>> {
  const { fleet, template: { link }, audit, effort } = stage;
  const earlier = await audit.verbsIn(fleet.namespace);
  const { accepted } = link;
  await sleep(effort.ms(MINUTE));
  const verbs = (await audit.verbsIn(fleet.namespace)).slice(earlier.length);
  const reads = verbs.filter((verb) => READS.includes(verb)).length;
  return { reads, writes: verbs.length - reads, connections: link.accepted - accepted };
}

/** Counts the requests to a stand-in that refuses them all, once the pods have had half a minute to back off. */
async function overloadedMinute({ fleet, template, effort }: Stage): Promise<number> {
  const { serverCertificate, serverKey } = fleet.plane.certificates;
  const tls = { cert: await Deno.readTextFile(serverCertificate), key: await Deno.readTextFile(serverKey) };
  let requests = 0;
  await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, ...tls, onListen(): void {} }, () => {
    requests++;
    return new Response("Too many requests", { status: 429, headers: { "retry-after": "8" } });
  });
  template.link.divert(server.addr.port);
  await sleep(effort.ms(MINUTE / 2));
  requests = 0;
  await sleep(effort.ms(MINUTE));
  template.link.divert(undefined);
  return requests;
}

/** The scenes, in the order of their table. */
export const LOAD: readonly Scene[] = [
  {
    name: "load",
    rows: ["Reads", "Writes", "New connections", "Requests while all get 429"],
    async measure(stage): Promise<Figures> {
      const { reads, writes, connections } = await calmMinute(stage);
      return { load: [reads, writes, connections, await overloadedMinute(stage)] };
    },
  },
  {
    name: "schedules",
    rows: ["Requests with ten firings of jobs", "The same while all get 429"],
    application: import.meta.resolve("./schedules.mjs"),
    async measure(stage): Promise<Figures> {
      const { reads, writes } = await calmMinute(stage);
      return { load: [reads + writes, await overloadedMinute(stage)] };
    },
  },
];
