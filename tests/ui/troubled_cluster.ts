/**
 * A member whose jobs are in every state, for the tests of the page.
 *
 * @module
 */

import type { Witness } from "../../mod.ts";
import { mapStore } from "../../support/harness/map_store.ts";
import { quiet } from "../../support/harness/members.ts";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import type { Page } from "../../src/ui/mod.ts";
import type { Overview } from "../../src/ui/page/overview.ts";

export const MARKUP = `<img src=x onerror="document.title='owned'">`;

/** A store in memory that logs its reads, and can fail. */
export class LoggedStore implements Witness {
  readonly #store = mapStore();
  readonly texts = this.#store.texts;
  readonly swap = this.#store.swap;
  reads: string[] = [];
  isAway = false;

  read(key: string): Promise<string | undefined> {
    this.reads.push(key);
    return this.isAway ? Promise.reject(new Error("connection refused")) : this.#store.read(key);
  }
}

/** The member has an id of the greatest length. Its failing job is named {@linkcode MARKUP}, as is the error. */
export async function troubledCluster(): Promise<{ democracy: FakeDemocracy; runs: string[] } & AsyncDisposable> {
  const democracy = new FakeDemocracy({ id: "h".repeat(64), logger: quiet });
  const runs: string[] = [];
  const hang = Promise.withResolvers<void>();
  await democracy.elect();
  await runOnce(democracy, "migration", () => {});
  schedule(democracy, "healthy", "* * * * *", () => {});
  schedule(democracy, "yearly", "0 3 29 2 *", () => void runs.push("yearly"), { timezone: "Europe/Rome" });
  schedule(democracy, "stuck", "* * * * *", () => hang.promise);
  schedule(democracy, MARKUP, "* * * * *", () => Promise.reject(new Error(`${MARKUP}${"x".repeat(200)}`)));
  schedule(democracy, "resting", "* * * * *", () => Promise.reject(new Error("no")));
  await democracy.advance(60_000);
  await jobAdmin(democracy).pause("resting");
  await democracy.advance(240_000);
  return {
    democracy,
    runs,
    async [Symbol.asyncDispose](): Promise<void> {
      hang.resolve();
      await democracy.close();
    },
  };
}

export async function overviewFrom(handler: Page, query = ""): Promise<Overview> {
  return await (await handler(new Request(`http://app.example/any?part=jobs&${query}`))).json();
}
