import { assertEquals, assertMatch } from "@std/assert";
import { capture } from "../../../support/base/process.ts";
import { run } from "../../../src/cli/program.ts";
import { startRedis } from "../../../support/harness/servers.ts";
import { eventually, serverTest } from "../../witness/support.ts";
import { printedBy } from "../printed.ts";

await serverTest(["redis"], "a store that hangs during a long wait is not taken for a missing record", async () => {
  await using server = await startRedis();
  const cli = (...args) => capture("redis-cli", ["-p", String(server.port), ...args]);
  const asked = printedBy(() =>
    run(["members", "--cluster", "shop", "--witness", server.url, "--wait", "6s", "--json"], {})
  );
  await eventually(async () => assertMatch((await cli("INFO", "commandstats")).stdout, /cmdstat_get:/u));
  await cli("CLIENT", "PAUSE", "60000", "WRITE");
  const { code, stdout, stderr } = await asked;
  await cli("CLIENT", "UNPAUSE");
  assertEquals([code, JSON.parse(stdout).record], [69, "unavailable"]);
  assertMatch(stderr, /^(?:democracy: Cannot read the witness: .*\n)+$/u);
});
