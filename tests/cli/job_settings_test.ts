// deno-lint-ignore-file no-import-prefix
/** What `exec --job` refuses before it joins, and how it treats the store's password. */

// The command loads these by a computed name, which the fetch cannot see.
import "npm:mongodb@8";
import "npm:pg@8";
import { assert, assertEquals, assertInstanceOf, assertRejects, assertThrows } from "@std/assert";
import { exec } from "../../src/cli/commands/exec.ts";
import { readClusterOptions } from "../../src/cli/witness/cluster_options.ts";
import { readExecSettings } from "../../src/cli/settings/exec_settings.ts";
import { type Environment, type Values, withoutSecrets } from "../../src/cli/settings/settings.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { openJobStore } from "../../src/cli/witness/job_store.ts";
import { openOutside } from "../../src/cli/witness/outside_store.ts";
import { LeaseStore } from "../../src/kubernetes/lease_store.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";

const STORE_URL = "postgres://app:hunter2@127.0.0.1:1/shop";

const read = (flags: Values, environment: Environment = {}): Values => readExecSettings(flags, environment, () => {});

Deno.test("flags that make no sense together are refused by name", () => {
  const cases: [Values, string][] = [
    [{ schedule: "@daily" }, "--schedule needs --job"],
    [{ store: "local:a" }, "--store needs --job"],
    [{ timezone: "UTC" }, "--timezone needs --job"],
    [{ job: "a", timezone: "UTC" }, "--timezone needs --schedule"],
    [{ job: "a", catchUp: "all" }, "--catch-up needs --schedule"],
    [{ job: "a", rerun: "false" }, "--rerun needs --schedule"],
    [{ job: "a", jitter: "1s" }, "--jitter needs --schedule"],
    [{ timeLimit: "1s" }, "--time-limit needs --job"],
    [{ job: "a", backoff: "soon" }, "--backoff must be"],
    [{ job: "a", once: true }, "--once must be left out"],
    [{ job: "a", election: "b" }, "--election must be left out"],
    [{ job: "a", ui: true }, "--ui needs --http"],
    [{ ui: true }, "--ui needs --http"],
    [{ job: "--ui" }, "--job needs a name"],
  ];
  for (const [flags, message] of cases) assertThrows(() => read(flags), UsageError, message);
  assertThrows(() => read({ job: "a" }, { DEMOCRACY_SCHEDULE: "" }), UsageError, "set but empty");
  assertThrows(() => read({}, { DEMOCRACY_SCHEDULE: "@daily" }), UsageError, "--schedule needs --job");
});

Deno.test("variables may serve a job, a service and a sidecar alike", () => {
  const shared = {
    DEMOCRACY_STORE: "local:a",
    DEMOCRACY_HTTP: ":4040",
    DEMOCRACY_ELECTION: "b",
    DEMOCRACY_RERUN: "no",
  };
  assertEquals(read({}, shared), { election: "b" });
  assertEquals(read({ job: "a" }, shared), { job: "a", store: { kind: "local", name: "a" }, http: ":4040" });
});

Deno.test("the values of an env file are read as they are meant", () => {
  assertEquals(
    read({}, { DEMOCRACY_JOB: '"report"\r', DEMOCRACY_SCHEDULE: " '0 3 * * *' ", DEMOCRACY_CATCH_UP: "All" }),
    { job: "report", schedule: "0 3 * * *", catchUp: "all" },
  );
});

Deno.test(
  skipIf(LACKS.processGroups, "an invalid name, pattern or option is refused before a store is looked for"),
  async () => {
    const cases: [Values, string][] = [
      [{ job: "" }, "must not be empty"],
      [{ job: "n".repeat(61) }, "60"],
      [{ job: "a", schedule: "61 * * * *" }, "61 * * * *"],
      [{ job: "a", schedule: "" }, "pattern"],
      [{ job: "a", schedule: "@daily", timezone: "Europe/Atlantis" }, "Europe/Atlantis"],
      [{ job: "a", schedule: "@daily", timezone: "BST" }, "Europe/London"],
      [{ job: "a", schedule: "CRON_TZ=EST @daily" }, "America/New_York"],
      [{ job: "a", patience: "1000h" }, "patience"],
      [{ job: "a", timeLimit: "0" }, "timeLimit"],
      [{ job: "a", retries: "1.5" }, "retries"],
      [{ job: "a", backoff: -1 }, "backoff"],
      [{ job: "a", schedule: "@daily", jitter: -1 }, "jitter"],
      [{ job: "a" }, "pass --witness local:NAME"],
    ];
    for (const [flags, message] of cases) await assertRejects(() => exec(["true"], read(flags), {}), Error, message);
  },
);

Deno.test("a store that the members cannot share, or without a cluster's name, is refused", async () => {
  const cases: [Values, string][] = [
    [{ store: "false", witness: "false" }, "without a store"],
    [{ store: "local:a", peers: "alpha:1,beta:1" }, "the peers are on several"],
    [{ store: "local:a", peers: "dns:app:1" }, "the peers are on several"],
    [{ store: "local:a", source: "10.0.0.7:1", peers: "10.0.0.8:1" }, "the peers are on several"],
    [{ store: "local:a", witness: STORE_URL }, "the peers are on several"],
    [{ store: "local:a", peers: "alpha:1,beta:1" }, "containers of one machine"],
    [{ store: "local:a", service: "app" }, "--store local:NAME serves one machine"],
    [{ store: "local:a", cluster: "b" }, "--store local:a names the cluster"],
    [{ store: "kubernetes" }, "without a Service"],
    [{ store: STORE_URL }, "without a name for the cluster"],
  ];
  for (const [flags, message] of cases) {
    await assertRejects(() => openJobStore(read({ job: "a", ...flags }), {}), UsageError, message);
  }
});

Deno.test("a URL that leaves the schema in doubt needs --witness-schema, for a member, a job's store and a reader", async () => {
  for (
    const [url, witnessSchema] of [[`${STORE_URL}?schema=staging`, "_democracy"], ["mongodb://127.0.0.1:1", "test"]]
  ) {
    const opens = [
      (flags) => openJobStore(read({ job: "a", store: url, ...flags }), {}),
      async (flags) => (await readClusterOptions(read({ witness: url, ...flags }), {})).store,
      (flags) => openOutside(read({ witness: url, ...flags }), {}, "read"),
    ];
    for (const open of opens) {
      await assertRejects(() => open({ cluster: "shop" }), TypeError, `--witness-schema ${witnessSchema}`);
      await (await open({ cluster: "shop", witnessSchema })).close();
    }
  }
});

Deno.test("MongoDB is not told to take --witness-schema if that would move another store's records", async () => {
  const open = (store) => openJobStore(read({ job: "a", cluster: "shop", witness: STORE_URL, store }), {});
  const { message } = await assertRejects(() => open("mongodb://127.0.0.1:1"), TypeError, "dbName=test");
  assert(!message.includes("--witness-schema"));
  await (await open("mongodb://127.0.0.1:1/?dbName=test")).close();
});

Deno.test("a pod with fixed voters can record its jobs in a Lease", async () => {
  const pod = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", CLUSTER_SIZE: "3" };
  const server = { KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: "1" };
  const given = read({ job: "a", store: "kubernetes", service: "app" });
  const { store, values } = await openJobStore(given, { ...pod, ...server });
  assertInstanceOf(store?.jobs, LeaseStore);
  assertEquals(values, given);
});

Deno.test("neither the command nor an error gets the password of --store", () => {
  const { store } = read({ job: "a", store: STORE_URL });
  const environment = {
    DEMOCRACY_STORE: STORE_URL,
    SUDO_COMMAND: `democracy exec --store ${STORE_URL}`,
    OTHER: "kept",
  };
  assertEquals(withoutSecrets(environment, undefined, store), { OTHER: "kept" });
  for (
    const flags of [{ store: `${STORE_URL}#` }, { store: STORE_URL.replace("postgres", "pg") }, { job: STORE_URL }]
  ) {
    const { message } = assertThrows(() => read({ job: "a", ...flags }), UsageError);
    assert(!message.includes("hunter2"), message);
  }
});

Deno.test("a small time limit without a unit, and a long timeout in its place, get a warning", () => {
  const warningsFor = (flags: Values): string[] => {
    const warnings: string[] = [];
    readExecSettings({ job: "a", ...flags }, {}, (text) => warnings.push(text));
    return warnings;
  };
  assertEquals(warningsFor({ timeLimit: "30" }), [
    "--time-limit has no unit, so it means 30 ms; for seconds, write 30s",
  ]);
  assertEquals(warningsFor({ timeout: "1m" }).map((text) => text.includes("--time-limit")), [true]);
  const harmless = [{ timeLimit: "30ms" }, { timeLimit: "1000" }, { timeout: "59s" }, {
    timeout: "1m",
    timeLimit: "1h",
  }, { timeout: "1m", job: undefined }];
  assertEquals(harmless.flatMap(warningsFor), []);
});

Deno.test("a wildcard in --source is not taken for a second machine", async () => {
  const flags = { job: "a", store: "local:a", source: "0.0.0.0:1", peers: "10.0.0.7:1,10.0.0.7:2,10.0.0.7:3" };
  await openJobStore(read(flags), {});
});

Deno.test(skipIf(LACKS.processGroups, "exec refuses settings under which two commands could run"), async () => {
  // With valid settings, a job gets as far as the search for its store.
  const valid = "without a store";
  const rows = [
    [{ preempt: true }, "preempt"],
    [{ preempt: false }, valid],
    [{ stallTimeout: 1999 }, "stallTimeout"],
    [{ stallTimeout: 2000 }, valid],
    [{ timeout: 3000, stallTimeout: 5999 }, "stallTimeout"],
    [{ job: undefined, leaderService: "db", election: "a" }, "--leader-service with --election"],
    [{ leaderService: "db", election: "a" }, valid],
  ];
  for (const [values, message] of rows) {
    await assertRejects(() => exec(["true"], { job: "a", source: "127.0.0.1:0", ...values }, {}), UsageError, message);
  }
  await assertRejects(() => exec([""], { job: "a" }, {}), UsageError, "without a name");
});
