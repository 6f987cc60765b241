import { assertEquals, assertRejects } from "@std/assert";
import { startPostgres } from "../../support/harness/servers.ts";
import { postgres } from "../../src/witness/mod.ts";
import { administer, asRole, pg } from "./postgres_clients.ts";
import { NEVER, serverTest } from "./support.ts";

/** With this, every DO block fails as an unsupported feature. */
const WITHOUT_DO = "UPDATE pg_language SET laninline = 0 WHERE lanname = 'plpgsql'";

await serverTest(["postgres"], "postgres: a server without DO blocks gets one table", async () => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  await administer(server.url, `${WITHOUT_DO}; CREATE ROLE modest LOGIN; GRANT CREATE ON SCHEMA public TO modest`);
  const create = (url, options = {}) =>
    postgres(url, { ...options, proofs: false, driver: pg }).swap("k", undefined, "v", NEVER);
  const modest = asRole(server.url, "modest");
  await assertRejects(() => create(modest), Error, "Run as an administrator: CREATE SCHEMA");
  assertEquals(await create(modest, { schema: "public", table: "leaders" }), true);
  assertEquals((await Promise.all([1, 2, 3].map(() => create(server.url)))).sort(), [false, false, true]);
  assertEquals(await administer(server.url, "SELECT value FROM _democracy.democracy_witness"), ["v"]);
});
