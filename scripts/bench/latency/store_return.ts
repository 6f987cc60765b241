/**
 * How soon a member uses a store again that was down.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";
import type { Effort } from "../effort.ts";
import { bounded, type Figure, type Section } from "../figure.ts";
import { entriesFor, wantProgram } from "../peers/installs.ts";
import { Rival } from "../peers/rival.ts";
import type { Database } from "../schedules/database.ts";
import { installPackages, STARTING, sumOf, SYSTEMS } from "../schedules/systems.ts";
import { MEMBER } from "../schedules/trial.ts";

/** In ms. Each ends in another phase of the member's backoff. */
const OUTAGES = [30_000, 5000, 45_000];
/** What `docs/setups/stores.md` promises, in seconds. */
const PROMISED = 12;
/** When a wait is given up, in ms. */
const MAX_WAIT = 60_000;

/** Returns the seconds until one of the member's counts grows. */
async function secondsToNext(member: Rival, count: "answers" | "runs"): Promise<number> {
  const [begun, before] = [performance.now(), await sumOf([member], count)];
  for (; performance.now() - begun < MAX_WAIT; await sleep(100)) {
    if (await sumOf([member], count) > before) return (performance.now() - begun) / 1000;
  }
  throw new Error(`The member has had no ${count} for ${MAX_WAIT} ms`);
}

async function measure(database: Database, packages: string, effort: Effort): Promise<Figure[]> {
  await using stack = new AsyncDisposableStack();
  const { module } = await entriesFor("Node");
  const server = stack.use(await database.start());
  const folder = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
  const given = { module, database, url: server.url, source: "127.0.0.1:0", folder, packages };
  const settings = JSON.stringify({ ...given, schedules: 1, pattern: "* * * * * *" });
  const member = stack.use(new Rival({ program: "node", args: [MEMBER, "democracy", settings] }));
  await member.started(STARTING);
  await secondsToNext(member, "runs");
  const samples: [answer: number, run: number][] = [];
  for (const outage of effort.variants(OUTAGES, OUTAGES.slice(0, 1))) {
    await server.stop();
    await sleep(effort.ms(outage));
    await server.start();
    samples.push(await Promise.all([secondsToNext(member, "answers"), secondsToNext(member, "runs")]));
  }
  const figure = (what: string, values: number[]) => ({ what: `${database.witness}(url): ${what}`, unit: "s", values });
  return [
    bounded(figure("a call is answered", samples.map(([answer]) => answer)), { most: PROMISED }),
    bounded(figure("the job runs", samples.map(([, run]) => run)), {}),
  ];
}

/** The stores play side by side, because they mostly wait. */
export const STORE_RETURN: Section = {
  name: "store-return",
  about: "one member in Node with a job every second; its server is killed, and the time counts from its return",
  async *run(effort): AsyncGenerator<Figure> {
    const databases = [...new Set(SYSTEMS.map(({ database }) => database))];
    for (const program of databases.flatMap(({ programs }) => programs)) await wantProgram(program);
    const packages = await installPackages();
    const measures = databases.map((database) => measure(database, packages, effort));
    // All servers must have stopped before a failure ends the run.
    await Promise.allSettled(measures);
    for (const figures of measures) yield* await figures;
  },
};
