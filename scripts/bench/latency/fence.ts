/**
 * What `fence` and `save` add to a transaction, and how many fenced transactions commit in a second.
 *
 * @module
 */

import { setTimeout as sleep } from "node:timers/promises";
import { fence } from "../../../src/fence/mod.ts";
import { leadOf, onLeader, onOwner } from "../../../src/http/mod.ts";
import { FakeDemocracy } from "../../../src/testing/mod.ts";
import { missingServer, startPostgres } from "../../../support/harness/servers.ts";
import { bounded, type Figure, type Section } from "../figure.ts";
import { UnavailableError } from "../unavailable.ts";

const WORKERS = 20;
/** The ms that a worker spends inside each transaction. */
const WORK = 10;

interface Client {
  query(sql: string, values?: unknown[]): Promise<unknown>;
}

/** Starts Postgres, and returns `count` connections to it. `stack` closes them all. */
async function connect(stack: AsyncDisposableStack, count: number): Promise<Client[]> {
  const lack = await missingServer("postgres");
  if (lack !== undefined) throw new UnavailableError(lack);
  // deno-lint-ignore no-import-prefix -- Only this benchmark loads the driver.
  const { default: pg } = await import("npm:pg@8");
  const { url } = stack.use(await startPostgres());
  const clients = Array.from({ length: count }, () => stack.adopt(new pg.Client(url), (client) => client.end()));
  await Promise.all(clients.map((client) => client.connect()));
  return clients;
}

/** Times the same transaction bare, fenced, and fenced with progress. */
export const FENCE: Section = {
  name: "fence",
  about: "one connection of pg updates one row in each transaction; Postgres syncs every commit",
  async *run(effort): AsyncGenerator<Figure> {
    await using stack = new AsyncDisposableStack();
    const [tx] = await connect(stack, 1) as [Client];
    await tx.query("CREATE TABLE accounts AS SELECT 0 AS balance");
    await using democracy = new FakeDemocracy();
    await democracy.elect();
    const lead = await democracy.lead((context) => context);
    const kinds = Object.entries({
      "bare transaction": () => {},
      "with fence": () => fence(tx, lead),
      "with fence and save": async (offset: number) => (await fence(tx, lead, { name: "offset" })).save(offset),
    }).map(([what, guard]) => ({ what, guard, values: [] as number[] }));

    // The kinds take turns, so that noise hits them alike. Negative rounds warm up.
    for (let round = -effort.samples(500); round < effort.samples(3000, 500); round++) {
      for (const { guard, values } of kinds) {
        const begun = performance.now();
        await tx.query("BEGIN");
        await guard(round);
        await tx.query("UPDATE accounts SET balance = balance + $1", [1]);
        await tx.query("COMMIT");
        if (round >= 0) values.push(performance.now() - begun);
      }
    }
    for (const { what, values } of kinds) yield bounded({ what, unit: "ms", values }, {});
  },
};

/** Counts the commits of concurrent requests without a fence, on one leader, and on a shard for each client. */
export const FENCED_WORKERS: Section = {
  name: "fenced-workers",
  about: `${WORKERS} clients each send requests whose transaction inserts a row and waits ${WORK} ms, with pg`,
  async *run(effort): AsyncGenerator<Figure> {
    await using stack = new AsyncDisposableStack();
    const clients = await connect(stack, WORKERS);
    await clients[0]!.query("CREATE TABLE orders (worker integer)");
    await using democracy = new FakeDemocracy();
    const names = clients.map((_, worker) => `orders-${worker}`);
    const shards = democracy.spread(names, { start: () => {} });
    for (const election of [undefined, ...names]) await democracy.elect({ election });
    const order = (isFenced: boolean) => async (request: Request, worker: number): Promise<Response> => {
      const tx = clients[worker]!;
      await tx.query("BEGIN");
      if (isFenced) await fence(tx, leadOf(request));
      await tx.query("INSERT INTO orders VALUES ($1)", [worker]);
      await sleep(WORK);
      await tx.query("COMMIT");
      return new Response();
    };
    const kinds = Object.entries({
      "bare": order(false),
      "fenced, with onLeader": onLeader(democracy, order(true)),
      "fenced, with onOwner": onOwner(shards, (_, worker: number) => names[worker], order(true)),
    }).map(([what, handle]) => ({ what, handle, values: [] as number[] }));

    for (let round = -1; round < effort.samples(10, 3); round++) {
      for (const { handle, values } of kinds) {
        const begun = performance.now();
        let commits = 0;
        await Promise.all(clients.map(async (_, worker) => {
          while (performance.now() < begun + effort.ms(2000)) {
            const { status } = await handle(new Request("http://shop.test/orders"), worker);
            if (status !== 200) throw new Error(`A request has got a ${status}`);
            commits++;
          }
        }));
        if (round >= 0) values.push(1000 * commits / (performance.now() - begun));
      }
    }
    for (const { what, values } of kinds) yield bounded({ what, unit: "commits/s", values }, {});
  },
};
