import { assert, assertEquals, assertLess, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { readdirSync } from "node:fs";
import { withTraits } from "../../src/contracts/store_traits.ts";
import { LEASE_TRAITS } from "../../src/kubernetes/lease_store.ts";
import { readJobs } from "../../src/jobs/admin/listing.ts";
import { jobAdmin, JobError, runOnce, schedule } from "../../src/jobs/mod.ts";
import { lastFiring, withFiring } from "../../src/jobs/records/firing.ts";
import { formatNames, parseNames } from "../../src/jobs/records/names.ts";
import { formatJob, parseJob, recordedError } from "../../src/jobs/records/record.ts";
import { Buffer } from "node:buffer";
import { plainError } from "../../src/base/log/error_text.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { collecting } from "../../support/harness/logged.ts";
import { mapStore } from "../../support/harness/map_store.ts";
import FORMAT_1 from "./job_records_1.json" with { type: "json" };

const never = () => assert(false, "the work should not run");

Deno.test("records of format 1 open whole, and are written back as they were", async () => {
  const { "billing/jobs": names, ...jobs } = FORMAT_1;
  assertEquals(formatNames(parseNames(names, "")), names);
  for (const text of Object.values(jobs)) assertEquals(formatJob(parseJob(`\uFEFF${text}\n`, "")), text);
  const listed = await readJobs(mapStore(FORMAT_1), "billing", AbortSignal.any([]));
  assertEquals(listed.map(({ name, pattern, failures, last }) => [name, pattern, failures, last.outcome]), [
    ["backfill", null, 0, "running"],
    ["migration-42", null, 0, "succeeded"],
    ["report", "0 3 * * *", 2, "failed"],
  ]);
});

Deno.test("each firing that a release has stored encodes back to itself", () => {
  const fixtures = new URL("../package/releases/fixtures/", import.meta.url);
  const states = new Set();
  for (const file of readdirSync(fixtures, { recursive: true }).filter((name) => /records.*json$/.test(name))) {
    JSON.parse(Deno.readTextFileSync(new URL(file, fixtures)), (_, text) => {
      const record = text?.startsWith?.('{"democracy-job":') && parseJob(text, file);
      if (!record?.last) return;
      states.add(lastFiring(record).state);
      assertEquals(formatJob(withFiring(record, lastFiring(record))), text.trim());
    });
  }
  assert(states.has("running") && states.has("succeeded"));
});

Deno.test("a record that cannot be read, or is of the other kind, is left as it is and stops the job", async () => {
  const { "billing/jobs/report": scheduled, "billing/jobs/migration-42": done } = FORMAT_1;
  const flaws = [
    [done.slice(0, 40), /not JSON/],
    ['{"owner":"someone"}', /not Democracy's/],
    [done.replace('job":1', 'job":3'), /newer version/],
    [done.replace("succeeded", "fine"), /"last" is invalid/],
  ];
  for (const [kind, other] of [["once", [scheduled, /a schedule has/]], ["schedule", [done, /runOnce has/]]]) {
    for (const [text, reason] of [...flaws, other]) {
      const said = [];
      await using fake = new FakeDemocracy({ logger: collecting(said, ["warn"]) });
      const store = mapStore({ "democracy/jobs/a": text });
      if (kind === "once") {
        said.push((await assertRejects(() => runOnce(fake, "a", never, { store }), JobError)).message);
      } else schedule(fake, "a", "* * * * *", never, { store });
      await fake.advance(200_000);
      assertEquals([said.length, Object.fromEntries(store.texts)], [1, { "democracy/jobs/a": text }]);
      assertMatch(said[0], reason);
    }
  }
});

Deno.test("a store with little room refuses a new name, keeps every success, and has room after a removal", async () => {
  for (const [pad, room] of [[0, 200], [60, 129]]) {
    await using fake = new FakeDemocracy();
    const store = withTraits(mapStore(), LEASE_TRAITS);
    const names = Array.from({ length: room }, (_, index) => String(index).padEnd(pad, "x"));
    await Promise.all(names.map((name) => runOnce(fake, name, () => {}, { store })));
    await assertRejects(() => runOnce(fake, "y".repeat(60), never, { store }), JobError, "has room for 200 jobs");
    await Promise.all(names.map((name) => runOnce(fake, name, never, { store })));
    await jobAdmin(fake).remove(names[0]);
    await runOnce(fake, "y".repeat(60), () => {}, { store });
  }
});

Deno.test("any other store takes more jobs than one list holds, one by one and all at once", async () => {
  await using fake = new FakeDemocracy();
  const store = mapStore();
  const names = Array.from({ length: 1000 }, (_, index) => String(index).padStart(60, "0"));
  await Promise.all(names.slice(0, 700).map((name) => runOnce(fake, name, () => {}, { store })));
  for (const name of names.slice(700)) await runOnce(fake, name, () => {}, { store });
  assertEquals((await jobAdmin({ cluster: "democracy", store }).list()).map(({ name }) => name), names);
  assertLess(Math.max(...[...store.texts.values()].map((text) => text.length)), 8193);
});

Deno.test("whatever is thrown is recorded as a short, printable text", () => {
  assertEquals([new Error("a"), "b", undefined, { message: 5 }].map(recordedError), ["a", "b", "undefined", "5"]);
  for (
    const thrown of [new Error("\u001b[31m\n".repeat(999)), "😀".repeat(999), '"'.repeat(999), Object.create(null)]
  ) {
    const text = recordedError(thrown);
    assertLess(new TextEncoder().encode(JSON.stringify(text)).length, 301);
    assert(text !== "" && !/\p{Cc}/u.test(text) && text.isWellFormed(), text);
  }
});

Deno.test("a thrown object is recorded and logged with its contents, and without its passwords", () => {
  class Quota {
    left = 0;
  }
  const rows = [
    [{ code: 42, reason: "quota" }, "{ code: 42, reason: 'quota' }"],
    [{ message: { en: "no" } }, "{ message: { en: 'no' } }"],
    [new Quota(), "Quota { left: 0 }"],
    [
      { bypass: 1, hasSecret: true, author: "me" },
      "{ bypass: 1, hasSecret: true, author: 'me' }",
    ],
    [{ db_password: "s'3", pass: 3, status: 500 }, `{ db_password: "***", pass: ***, status: 500 }`],
    [{ Authorization: "s3", "X-Api-Key": "s3" }, "{ Authorization: '***', 'X-Api-Key': '***' }"],
    [{ url: "redis://a:s3@b/?access_token=s3&db=1" }, "{ url: 'redis://a:***@b/?access_token=***&db=1' }"],
    [{ body: JSON.stringify({ client_secret: "s3", n: 1 }) }, `{ body: '{"client_secret":"***","n":1}' }`],
    [{ head: "Cookie: a=s3; b=s3\r\nHost: b" }, "{ head: 'Cookie: ***\\r\\nHost: b' }"],
    [{ body: "password=s3", apiKey: "s3", dbPass: "s3" }, "{ body: 'password=***', apiKey: '***', dbPass: '***' }"],
    [{ token: "s\\", password: "s3" }, "{ token: ***"],
    [{ xml: "<password>s3</password>" }, "{ xml: '<password>***"],
    [{ url: "redis://a:6379", password: "s@3" }, "{ url: 'redis://a:6379', password: '***' }"],
    [new Map([["cookie", "s3"]]), "Map(1) { 'cookie' => '***' }"],
    [
      [["authorization", "s3"], { name: "DB_PASSWORD", value: "s3" }],
      "[ [ 'authorization', '***' ], { name: 'DB_PASSWORD', value: '***' } ]",
    ],
    [{ status: 500, credentials: { user: "s3", id: { x: "s3" } } }, "{ status: 500, credentials: ***"],
    [{ secret: Buffer.from("s3") }, "{ secret: ***"],
  ];
  for (const [thrown, text] of rows) assertEquals([recordedError(thrown), plainError(thrown).message], [text, text]);
  // If recording threw, the run would count as lost, and be repeated.
  const { proxy: draft, revoke } = Proxy.revocable({}, {});
  revoke();
  assert(recordedError({ draft }).length > 0);
});

Deno.test("a recorded error shows where it was cut, and is never empty", () => {
  const texts = ["x".repeat(298), "x".repeat(299), `a${"\n".repeat(5000)}b`, "", " "];
  assertEquals(texts.map((text) => recordedError(new Error(text))), [
    "x".repeat(298),
    `${"x".repeat(295)}…`,
    "a…",
    "an error without a message",
    "an error without a message",
  ]);
});

Deno.test("an invalid argument throws at once, and declares nothing", async () => {
  await using fake = new FakeDemocracy();
  const wrong = [
    [() => runOnce({}, "a", never), '"democracy"'],
    ...["", " a", "a\nb", 5, "é".repeat(31)].map((name) => [() => runOnce(fake, name, never), '"name"']),
    [() => runOnce(fake, "a"), '"work"'],
    [() => runOnce(fake, "a", never, { timezone: "UTC" }), '"timezone"'],
    [() => runOnce(fake, "a", never, { store: "postgres://a:secret@b" }), "got string"],
    ...["5s", -1, NaN].map((patience) => [() => runOnce(fake, "a", never, { patience }), '"patience"']),
    ...[{ catchUp: true }, { rerun: "no" }, { onError: 1 }, { timeLimit: 0 }, { timeLimit: "5s" }, { retries: 1.5 }]
      .concat([{ retries: -1 }, { backoff: NaN }, { jitter: -1 }, { poll: 10 }]).map((options) => [
        () => schedule(fake, "a", "* * * * *", never, options),
        `"${Object.keys(options)}"`,
      ]),
    [() => schedule(fake, "a", "often", never), '"pattern"'],
  ];
  for (const [call, text] of wrong) assertThrows(call, Error, text);
  schedule(fake, "a", "* * * * *", never);
  assertThrows(() => schedule(fake, "a", "* * * * *", never), TypeError, "no other job");
  assertThrows(() => runOnce(fake, "a", never), TypeError, "no schedule");
});

Deno.test("an error of several lines is recorded as in the log, and its indentation takes no room", () => {
  const cause = new Error(`\nInvalid call:\r\n${" ".repeat(400)}no email\n`);
  assertEquals(recordedError(new Error("one\n\ttwo\x1b", { cause })), "one two\\u001b: Invalid call: no email");
});
