/** Tests `democracy ui`. */

import { assertEquals, assertStringIncludes } from "@std/assert";
import { once } from "node:events";
import { get } from "node:http";
import { Command, runCli } from "../../support/harness/command.ts";
import { until } from "../../support/harness/waiting.ts";
import { formatNames } from "../../src/jobs/records/names.ts";
import { formatJob, jobKey } from "../../src/jobs/records/record.ts";
import { localWitness } from "../../src/witness/local.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";

Deno.test("democracy ui serves a store on loopback, with buttons only by its flag", async (t) => {
  const directory = await Deno.makeTempDir();
  const store = localWitness({ directory });
  const { signal } = new AbortController();
  const plan = { pattern: "0 3 * * *", timezone: "UTC", since: Date.now() };
  await store.swap(jobKey("shop"), undefined, formatNames(["report"]), signal);
  await store.swap(jobKey("shop", "report"), undefined, formatJob({ plan, last: null, failures: 0 }), signal);
  const args = ["ui", "--witness-directory", directory, "--http", "0"];
  const commands = [new Command(args, { DEMOCRACY_WITNESS: "local:shop" })];
  commands.push(new Command([...args, "--witness", "local:shop", "--actions"]));
  try {
    const answers: unknown[] = [];
    for (const command of commands) {
      await until("it serves", () => command.stderr.includes("/\n"), 20_000);
      const [url] = /http:\/\/127\.0\.0\.1:\d+\//u.exec(command.stderr)!;
      const headers = { "x-democracy-page": "1" };
      const paused = await fetch(`${url}?part=command&deed=pause&job=report`, { method: "POST", headers });
      await paused.body?.cancel();
      const { jobs: [{ state }] } = await (await fetch(`${url}?part=jobs`)).json();
      const [rebound] = await once(get(url, { headers: { host: "other.example" }, agent: false }), "response");
      await once(rebound.resume(), "end");
      answers.push([paused.status, state, rebound.statusCode]);
    }
    assertEquals(answers, [[403, "waiting", 403], [200, "paused", 403]]);
    await t.step({
      ...skipIf(LACKS.signals, "SIGTERM ends it with 0"),
      async fn() {
        for (const command of commands) {
          command.signal("SIGTERM");
          assertEquals((await command.ended).code, 0, command.stderr);
        }
      },
    });
    assertEquals(await store.read("shop", signal), undefined, "it has not joined");
  } finally {
    for (const command of commands) await command.kill();
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("democracy ui asks for a store, and does not read a member's address", async () => {
  const { code, stderr } = await runCli(["ui"], { DEMOCRACY_HTTP: "user:password@127.0.0.1:0" });
  assertEquals(code, 2);
  assertStringIncludes(stderr, "set --witness");
});
