// deno-lint-ignore-file no-import-prefix
/** What `--witness` accepts, and where its password must never show. */

import "npm:pg@8"; // The command loads it by a computed name, which the fetch cannot see.
import { assert, assertEquals, assertRejects, assertStringIncludes, assertThrows } from "@std/assert";
import { runCli } from "../../support/harness/command.ts";
import { readCheck } from "../../src/cli/check/health_check.ts";
import { MANIFEST_SETTINGS } from "../../src/cli/settings/manifest_settings.ts";
import { manifestOptions } from "../../src/cli/commands/manifest_validation.ts";
import { startMember } from "../../src/cli/startup/member.ts";
import { withoutPasswords } from "../../src/base/passwords.ts";
import { readClusterOptions } from "../../src/cli/witness/cluster_options.ts";
import { readSettings } from "../../src/cli/settings/read_settings.ts";
import { recordStatus } from "../../src/cli/commands/record_status.ts";
import { JOIN_SETTINGS, withoutSecrets } from "../../src/cli/settings/settings.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { parseWitness } from "../../src/cli/settings/witness_choice.ts";
import { commandDriver } from "../../src/cli/witness/drivers.ts";
import { StoreConnection } from "../../src/witness/connection/store_connection.ts";
import { kubernetes } from "../../src/kubernetes/kubernetes.ts";
import { temporaryFolder } from "../repository_copy.ts";

const STORE_URL = "postgres://app:hunter2@127.0.0.1:1/shop";
const POD = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SERVICE: "app" };
const parse = (text) => parseWitness(text, "--witness");
const read = (flags, environment = {}) => readSettings(JOIN_SETTINGS, flags, environment, () => {});

function assertHidden(text: string): void {
  assert(!/hun|ter2/u.test(text), `the password shows in: ${text}`);
}

Deno.test("a store's URL comes from a flag, a variable or the file, as people type it", () => {
  const login = { user: "app", password: "hunter2" };
  const witness = {
    kind: "postgres",
    scheme: "postgres",
    ...login,
    host: "127.0.0.1",
    port: 1,
    database: "shop",
    parameters: {},
  };
  using folder = temporaryFolder();
  Deno.writeTextFileSync(`${folder.cwd}/config`, `witness: ${STORE_URL}\n`);
  assertEquals(read({ config: `${folder.cwd}/config` }), { witness });
  assertEquals(read({}, { DEMOCRACY_WITNESS: `"${STORE_URL}" \r` }), { witness });
  for (
    const text of [STORE_URL.replace("postgres", "PostgreSQL"), "postgres://127.0.0.1:1/shop?user=app&password=hunter2"]
  ) {
    assertEquals(read({ witness: text }), { witness });
  }
  assertEquals(parse(" Local:Billing\r"), { kind: "local", name: "Billing" });
  const { scheme, host, database, user } = parse("rediss://:x@[::1]/2");
  assertEquals([scheme, host, database, user], ["rediss", "[::1]", "2", ""]);
  assertEquals(parse("postgres://app:x@/shop?host=/run/postgresql").parameters, { host: "/run/postgresql" });
});

Deno.test("a password means the same with and without percent-encoding", () => {
  for (const password of ["a@b", "a:b", "a b", "a+b", "100%", "a%zz", "pä$$", "[a]", "a=b"]) {
    for (const typed of [password, encodeURIComponent(password)]) {
      for (const text of [`redis://:${typed}@cache`, `postgres://db/shop?password=${typed}&sslmode=require`]) {
        assertEquals(parse(text).password, password, text);
      }
    }
  }
});

Deno.test("a malformed URL is refused without being quoted", () => {
  const passwords = [
    "hun/ter2",
    "hun?ter2",
    "hun#ter2",
    "12/hunter2",
    "12?hun=ter2",
    "12#hunter2",
    "a@hun/ter2",
    "hun\nter2",
  ];
  const urls = [
    ...passwords.flatMap((password) => [`postgres://app:${password}@db/shop`, `redis://:${password}@cache`]),
    ...["postgre://", "postgres:/", "postgres//", "jdbc:postgresql://", "local:", "kubernetes:", ""]
      .map((scheme) => `${scheme}app:hunter2@db`),
    ...["postgres://app:hunter2", "postgres://app:hunter2@db:99999", "redis://:hunter2@cache/zero", "local:"],
    ...["postgres://db?password=hun&ter2", "postgres://db?password=hun&ter2=x", "redis://cache?pasword=hunter2"],
    `postgres://app:${"hunter2@".repeat(100_000)}`,
  ];
  for (const url of urls) assertHidden(assertThrows(() => parse(url), UsageError, "--witness must", url).message);
});

Deno.test("a URL in the wrong setting is refused without being quoted", () => {
  for (const name of ["peers", "source", "http", "timeout", "format", "witnessDirectory", "service", "config"]) {
    assertHidden(assertThrows(() => read({ [name]: STORE_URL }), UsageError, "belongs in --witness").message);
  }
});

Deno.test("Commander's errors hide a URL too", async () => {
  const mistakes = [
    [STORE_URL],
    ["join", `--witnes=${STORE_URL.replace("://", ":/")}`],
    ["join", "--format", STORE_URL],
    ["status", STORE_URL],
    ["exec", "--witness", "local:billing", STORE_URL],
  ];
  for (const { code, stdout, stderr } of await Promise.all(mistakes.map((args) => runCli(args)))) {
    assertEquals(code, 2, stderr);
    assertHidden(stdout + stderr);
  }
});

Deno.test("surplus arguments are counted and not shown, because they may be part of a secret", async () => {
  for (const args of [["join", "--secret", "correct", "hunter2"], ["ui", "DEMOCRACY_SECRET=hunter2"]]) {
    const { code, stderr } = await runCli(args);
    assertEquals([code, stderr.includes("but got 1."), stderr.includes("hunter2")], [2, true, false], stderr);
  }
});

Deno.test("a driver's error names the server, and loses the password only where it is one", async () => {
  const grant = 'user "democracy": GRANT SELECT ON public.democracy_witness TO democracy';
  const messages = [
    [grant, grant],
    ["cannot use redis://democracy:democracy@cache", "cannot use redis://democracy:***@cache"],
    ["unknown command `AUTH`, with args beginning with: `democracy`, ", "unknown command `AUTH`"],
  ];
  for (const [message, shown] of messages) {
    const fail = () => Promise.reject(new Error(message));
    const connect = () => ({ open: fail });
    const connection = new StoreConnection(parse("redis://:democracy@cache:7"), connect);
    const error = await assertRejects(() => connection.read("billing", new AbortController().signal));
    assertEquals([error.message, error.cause.message], [`Redis at cache:7: ${shown}`, shown]);
  }
});

Deno.test("a printed command or check loses the passwords of its URLs, and nothing else", () => {
  for (const password of ["hunter2", "hun@ter2", "hun/ter2", "hun ter2", "hun:ter2"]) {
    assertEquals(withoutPasswords(`--url=amqp://a@b:${password}@db:1/x`), "--url=amqp://a@b:***@db:1/x");
  }
  assertEquals(withoutPasswords("a://:x@b c://d?password=e&f=g"), "a://:***@b c://d?password=***&f=g");
  const plain = "curl http://db:80/@scope http://[::1]:80/@scope ssh://git@db http://db:80 && mail a@b";
  assertEquals(withoutPasswords(plain), plain);
  for (const check of ["redis://cache?password=hunter2", "postgres://app:hun/ter2@db"]) {
    assertHidden(assertThrows(() => readCheck({ check }, {}), UsageError).message);
  }
});

Deno.test("a URL that the drivers would read differently is refused for that reason", () => {
  const refusals = {
    "must name one host": ["a,b/shop", "a:1,b:2/shop", "[::1]:1,[::2]:2", "a%2Cb", "/shop?host=a,b", "a?port=1,2"],
    "hostaddr or service": ["db?hostaddr=127.0.0.1", "/?service=shop"],
    "a ? or # in its name": ["db/a%3Fb", "db?dbname=a%23b"],
  };
  for (const [why, rests] of Object.entries(refusals)) {
    for (const rest of rests) assertThrows(() => parse(`postgres://app:hunter2@${rest}`), UsageError, why, rest);
  }
  assertEquals(parse("postgres://app:a,b@db").password, "a,b");
});

Deno.test("status needs the cluster's name as a member does", async () => {
  await assertRejects(() => recordStatus(read({ witness: STORE_URL }), {}), UsageError, "set --cluster");
});

Deno.test("children get neither the witness nor a copy of the command line, but keep their own variables", () => {
  const own = {
    DATABASE_URL: STORE_URL,
    ARGS: "--witness https://app:hunter2@127.0.0.1",
    OTHER: "--witness postgres://app:other@127.0.0.1:1/shop",
  };
  const copies = {
    npm_lifecycle_script: `democracy exec --witness '${STORE_URL}'`,
    SUDO_COMMAND: `x --witness=${STORE_URL}`,
  };
  assertEquals(withoutSecrets({ ...own, ...copies, DEMOCRACY_WITNESS: STORE_URL }, parse(STORE_URL)), own);
  assertEquals(withoutSecrets({ ...own, ...copies }), { ...own, ...copies });
});

Deno.test("children get no copy of the command line with any secret of any store", () => {
  const secretive = [
    "postgres://127.0.0.1/shop?sslpassword=hunter2",
    "postgres://127.0.0.1/shop?oauth_client_secret=hunter2",
    "redis://127.0.0.1?password=hunter2",
    "mysql://127.0.0.1/shop?sslpassword=hunter2",
    'mysql://127.0.0.1/shop?ssl={"passphrase":"hunter2"}',
    'mysql://127.0.0.1/shop?ssl={"passphrase":+"hunter2"}',
    "mongodb://app:hunter2@127.0.0.1:1,127.0.0.1:2/shop",
    "mongodb://127.0.0.1/shop?tlsCertificateKeyFilePassword=hunter2",
    "mongodb://127.0.0.1/shop?PROXYPASSWORD=hunter%402",
    "mongodb://127.0.0.1/shop?authMechanismProperties=AWS_SESSION_TOKEN:hunter2",
    "s3://KEY:12/hunter2=@state?endpoint=127.0.0.1:1",
  ];
  const open = [
    "mongodb://app@127.0.0.1/shop?authSource=admin",
    'mysql://127.0.0.1/shop?ssl={"rejectUnauthorized":true}',
  ];
  const isInherited = (url) => "SUDO_COMMAND" in withoutSecrets({ SUDO_COMMAND: `x --witness ${url}` }, parse(url));
  assertEquals([...secretive, ...open].filter(isInherited), open);
  assertEquals(withoutPasswords("?authMechanismProperties=A:hunter2&b=c"), "?authMechanismProperties=***&b=c");
});

Deno.test("a missing driver is named, and a broken one is not taken for missing", async () => {
  const absent = (name) => Promise.reject(Object.assign(new Error(name), { code: "ERR_MODULE_NOT_FOUND" }));
  const { message } = await assertRejects(() => commandDriver("redis", absent), UsageError, '"ioredis" or "redis"');
  assertStringIncludes(message, "deno add npm:ioredis");
  await assertRejects(
    () => commandDriver("s3", absent, false),
    UsageError,
    'Cannot use s3:// URLs without the npm package "@aws-sdk/client-s3". Install it beside',
  );
  await assertRejects(() => commandDriver("redis", absent, false), UsageError, "Install one beside");
  await assertRejects(
    () => commandDriver("postgres", () => absent("pg-pool")),
    Error,
    'Cannot load the npm package "pg"',
  );
});

Deno.test("settings that conflict with a store are refused in the command line's words", async () => {
  const conflicts = [
    [{ witness: STORE_URL }, "set --cluster"],
    [{ witness: STORE_URL, peers: "127.0.0.1:1" }, "set --cluster"],
    [{ witness: "local:billing", cluster: "other" }, "--cluster must be left out or the same"],
    [{ witness: "local:billing", service: "app" }, "--service must be left out"],
    [{ peers: "127.0.0.1:1", witnessDirectory: "/tmp" }, "--witness-directory needs --witness local:NAME"],
    [{ peers: "127.0.0.1:1", witnessProofs: "false" }, "--witness-proofs needs --witness with the URL"],
    [{ witness: "local:billing", witnessTable: "leaders" }, "--witness-table need --witness or --store with a URL"],
    [{ witness: "local:billing", witnessProofs: "false" }, "--witness-proofs needs --witness with the URL"],
  ];
  for (const [flags, message] of conflicts) {
    await assertRejects(() => startMember(read(flags), {}), UsageError, message);
  }
});

Deno.test("in a pod, a store takes the place of the Lease", async () => {
  const pod = {
    ...POD,
    KUBERNETES_SERVICE_HOST: "127.0.0.1",
    KUBERNETES_SERVICE_PORT: "1",
    DEMOCRACY_WITNESS: STORE_URL,
  };
  const { options } = await readClusterOptions(read({}, pod), pod);
  assert(options.witness instanceof StoreConnection && options.peers !== undefined);
  assertEquals([options.cluster, options.source, options.clusterSize], ["shop/app", "127.0.0.1:12345", undefined]);
});

Deno.test("kubernetes() and manifests say that they need a Lease", () => {
  for (const witness of [STORE_URL, "rediss://:hunter2@cache", "local:billing"]) {
    const environment = { ...POD, DEMOCRACY_WITNESS: witness };
    assertHidden(assertThrows(() => kubernetes({ environment }), TypeError, "only in a Lease").message);
    const values = readSettings(MANIFEST_SETTINGS, { name: "app", image: "app:1", witness }, {}, () => {});
    assertHidden(assertThrows(() => manifestOptions(values), UsageError, "only in a Lease").message);
  }
});
