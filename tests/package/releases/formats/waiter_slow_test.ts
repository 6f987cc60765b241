/** The last release beside today's notices with a `waiter`, and beside today's stakes. */

import { assertEquals } from "@std/assert";
import { LAST_RELEASE } from "../../../../scripts/release/releases.ts";
import { postgres } from "../../../../src/witness/mod.ts";
import { missingServer, startPostgres } from "../../../../support/harness/servers.ts";
import { clusterOf, MODULES, today } from "../../../protocol/virtual_cluster.ts";
import { skipIf } from "../../../tools.ts";
import { pg } from "../../../witness/postgres_clients.ts";
import { movesSeats, toleratesWaiter } from "../../../witness/subjects/seats.ts";
import { MEMBER_MODULES } from "../../../witness/subjects/stepped_cluster.ts";
import { loadRelease, whyNoHistory } from "../history.ts";

const lack = await whyNoHistory();

Deno.test(
  skipIf(lack ?? await missingServer("postgres"), "in Postgres, 0.16.0 removes a waiter's notice"),
  async () => {
    const release = await loadRelease("84342e6a", ...MEMBER_MODULES);
    await using server = await startPostgres({ settings: { fsync: "off" } });
    await toleratesWaiter(postgres(server.url, { table: "old", proofs: false, driver: pg }), release);
    await movesSeats(postgres(server.url, { table: "today", proofs: false, driver: pg }));
  },
);

Deno.test(skipIf(lack, "routes yield to a loop, and loops to none, between the last release and today's"), async () => {
  const release = await loadRelease(LAST_RELEASE.commit, ...MODULES, "http/mod");
  const current = { ...today, ...await import("../../../../src/http/mod.ts") };
  const PROGRAMS = {
    routes: (code, member) => code.leaderMiddleware(member),
    loop: (_, member) => void member.whileLeading(() => {}),
    both: (code, member) => (PROGRAMS.routes(code, member), PROGRAMS.loop(code, member)),
  };
  const rows = [["routes", "loop", 2], ["routes", "both", 2], ["loop", "loop", 0], ["both", "loop", 0]];
  for (const [first, last] of [[release, current], [current, release]]) {
    for (const [leaders, lightest, expected] of rows) {
      await using cluster = clusterOf(first, first, last);
      await cluster.advance(5000);
      PROGRAMS[leaders](first, cluster.members[0]);
      PROGRAMS[lightest](last, cluster.members[2]);
      await cluster.advance(5000);
      assertEquals(cluster.members.findIndex((member) => member.isLeader()), expected, `${leaders} and ${lightest}`);
    }
  }
});
