/**
 * What `fence` and `save` add to a transaction.
 *
 * @module
 */

import { fence } from "../../../src/fence/mod.ts";
import { FakeDemocracy } from "../../../src/testing/mod.ts";
import { missingServer, startPostgres } from "../../../tests/support/harness/servers.ts";
import { bounded, type Figure, type Section } from "../figure.ts";
import { UnavailableError } from "../unavailable.ts";

/** Times the same transaction bare, fenced, and fenced with progress. */
export const FENCE: Section = {
  name: "fence",
  about: "one connection of pg updates one row in each transaction; Postgres syncs every commit",
  async *run(effort): AsyncGenerator<Figure> {
    const lack = await missingServer("postgres");
    if (lack !== undefined) throw new UnavailableError(lack);
    // deno-lint-ignore no-import-prefix -- Only this benchmark loads the driver.
    const { default: pg } = await import("npm:pg@^8");
    await using server = await startPostgres();
    const tx = new pg.Client(server.url);
    await tx.connect();
    await using _ended = { [Symbol.asyncDispose]: (): Promise<void> => tx.end() };
    await tx.query("CREATE TABLE accounts AS SELECT 0 AS balance");
    await using democracy = new FakeDemocracy();
    await democracy.elect();
    const lead = await democracy.lead((context) => context);
    const kinds = Object.entries({
      "bare transaction": () => {},
      "with fence": () => fence(tx, lead),
      "with fence and save": async (offset: number) => (await fence(tx, lead)).save(offset),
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
