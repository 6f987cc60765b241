import { assert, assertEquals, assertRejects, assertStringIncludes, assertThrows } from "@std/assert";
import { inspect } from "node:util";
import { BUCKET, S3_LOGIN, startMinio } from "../support/harness/s3_servers.ts";
import { withoutPasswords } from "../../src/base/passwords.ts";
import { isDenial } from "../../src/jobs/records/denial.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { s3 } from "../../src/witness/s3.ts";
import { storeFailure } from "../../src/witness/connection/failures.ts";
import { storeUrlIn, titleOf } from "../../src/witness/connection/kinds.ts";
import { allowProxies, driver, openClient, refusal, RIGHTS, startProxy, witnessAt } from "./s3_support.ts";
import { NEVER, serverTest } from "./support.ts";

Deno.test("s3: a URL may have a pasted secret, which no message shows", () => {
  const text = "S3://KEY:12/hush+x=@state/a/b/?endpoint=127.0.0.1:9000";
  const url = storeUrlIn(text, "It");
  assertEquals([url.user, url.password, url.host, url.database], ["KEY", "12/hush+x=", "state", "a/b/"]);
  assertEquals(titleOf(url), "S3 bucket state at 127.0.0.1:9000");
  assertEquals(withoutPasswords(text), text.replace("12/hush+x=", "***"));
});

Deno.test("s3: a server without TLS is named in one line, without OpenSSL's codes", () => {
  const cause = new Error(
    "write EPROTO 4068F1C5A07F0000:error:0A00010B:SSL routines:ssl3_get_record:wrong version number:" +
      "../deps/openssl/openssl/ssl/record/ssl3_record.c:350:\n",
  );
  assertEquals(
    storeFailure(storeUrlIn("s3://state?endpoint=127.0.0.1:9000", "It"), cause).message,
    "S3 bucket state at 127.0.0.1:9000: write EPROTO (TLS: wrong version number); if the server has no TLS, begin the " +
      "endpoint with http://",
  );
});

Deno.test("s3: a malformed URL is refused with the reason", () => {
  const faults = {
    "": "bucket is missing",
    "127.0.0.1:9000/state": "server in place of the bucket",
    "state.s3.amazonaws.com": "server in place of the bucket",
    "state/a/../b": "its prefix",
    "state/a//b": "its prefix",
    "state?secretAccessKey=hush": "a parameter other than region",
    "state?endpoint=ftp://127.0.0.1": "its endpoint",
    "state?endpoint=http://a:hush%40127.0.0.1": "its endpoint",
    "state?region=a.b/c": "its region",
    "state?forcePathStyle=yes": "true or false",
    "state?sslmode=disable": "its sslmode",
    "state?endpoint=http://127.0.0.1&sslmode=verify-full": "without TLS",
  };
  for (const [rest, fault] of Object.entries(faults)) {
    const error = assertThrows(() => s3(`s3://KEY:hush@${rest}`), TypeError, fault);
    assertStringIncludes(error.message, "s3://[KEY:SECRET@]BUCKET/PREFIX");
    assert(!inspect(error).includes("hush"));
  }
  assertThrows(() => s3("s3://KEY@state"), TypeError, "lacks the key or the secret");
  assertThrows(() => s3(undefined), TypeError, "S3_URL");
});

Deno.test("s3: R2 does not inherit AWS_REGION", async () => {
  const before = Deno.env.get("AWS_REGION");
  using _variable = {
    [Symbol.dispose]: () => before ? Deno.env.set("AWS_REGION", before) : Deno.env.delete("AWS_REGION"),
  };
  Deno.env.set("AWS_REGION", "eu-west-1");
  /** Sends nothing. */
  function S3Client({ region }) {
    throw new Error(`region ${region}`);
  }
  const regions = {
    "https://account.r2.cloudflarestorage.com": "auto",
    "account.eu.r2.cloudflarestorage.com/": "auto",
    "account.r2.cloudflarestorage.com&region=weur": "weur",
    "127.0.0.1": "eu-west-1",
  };
  const options = { proofs: false, driver: { S3Client, GetObjectCommand() {}, PutObjectCommand() {} } };
  for (const [endpoint, region] of Object.entries(regions)) {
    await assertRejects(
      () => s3(`s3://state?endpoint=${endpoint}`, options).read("k", NEVER),
      Error,
      `region ${region}`,
    );
  }
});

Deno.test("s3: wrong arguments are refused", () => {
  using client = openClient({ port: 1 });
  assertThrows(() => s3("s3://state", { prefix: "a" }), TypeError, "only with a client");
  assertThrows(() => s3({ config: { serviceId: "SQS" }, send() {} }, { bucket: BUCKET }), TypeError, "an S3Client");
  assertThrows(() => s3(client), TypeError, 'needs "bucket"');
  assertThrows(() => s3(client, { bucket: "arn:aws:s3::1:accesspoint/a.mrap" }), TypeError, "an ARN");
  assertThrows(() => s3(client, { bucket: BUCKET, prefix: ".." }), TypeError, '"prefix"');
  assertThrows(() => s3(client, { bucket: BUCKET, prefix: "é".repeat(257) }), TypeError, '"prefix"');
  assertThrows(() => s3(client, { bucket: BUCKET, driver: {} }), TypeError, "@aws-sdk/client-s3");
});

await serverTest(["minio"], "s3: records and their names", async (t) => {
  await using server = await startMinio();
  await allowProxies(server, ...RIGHTS);
  using client = openClient(server);
  const direct = witnessAt(server);

  await t.step("a URL and a client share the records", async () => {
    await checkWitness(direct, { second: s3(client, { bucket: BUCKET, proofs: false, driver }) });
  });

  await t.step("the layout is the documented one, and a read creates nothing", async () => {
    const witness = witnessAt(server, `${BUCKET}/layout/`);
    const names = async (): Promise<unknown> =>
      (await client.send(new driver.ListObjectsV2Command({ Bucket: BUCKET, Prefix: "layout" }))).Contents
        ?.map(({ Key }) => Key);
    await witness.read("abc", NEVER);
    assertEquals(await names(), undefined);
    await witness.swap("abc", undefined, "text", NEVER);
    const hash = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    assertEquals(await names(), [`layout/abc.${hash}`, "layout/probe"]);
  });

  await t.step("keys never collide", async () => {
    const long = "選".repeat(84);
    const keys = ["a", "A", "a ", "a/", "a/jobs", "a_jobs", "a/jobs/../b", "..", "probe", "é", "e\u0301", "?#%\\"];
    keys.push(`${long}/jobs-history/${long}1`, `${long}/jobs-history/${long}2`);
    for (const key of keys) assert(await direct.swap(key, undefined, `\uFEFF${key}`, NEVER), key);
    for (const key of keys) assertEquals(await direct.read(key, NEVER), `\uFEFF${key}`);
  });
});

await serverTest(["minio"], "s3: conditions and errors", async (t) => {
  await using server = await startMinio();
  await allowProxies(server, ...RIGHTS);
  const direct = witnessAt(server);

  for (const header of ["If-Match", "If-None-Match"]) {
    await t.step(`a store that ignores ${header} gets no record`, async () => {
      using proxy = await startProxy(server, ({ headers, forward }) => {
        delete headers[header.toLowerCase()];
        return forward();
      });
      const witness = witnessAt(proxy, `${BUCKET}/${header}`);
      const swap = (): Promise<Error> =>
        assertRejects(() => witness.swap("key", undefined, "text", NEVER), Error, `despite its ${header},`);
      assert((await Promise.all([swap(), swap()])).every(isDenial));
      assertEquals(await witness.read("key", NEVER), undefined);
    });
  }

  await t.step("a conflict is tried again", async () => {
    const met = new Set<boolean>();
    using proxy = await startProxy(server, ({ method, isSwap, forward }) => {
      if (method !== "PUT" || met.has(isSwap)) return forward();
      met.add(isSwap);
      return refusal(409, "ConditionalRequestConflict");
    });
    assert(await witnessAt(proxy).swap("conflict", undefined, "text", NEVER));
    assertEquals(met.size, 2);
  });

  await t.step("a write whose reply was lost counts as stored", async () => {
    let writes = 0;
    using proxy = await startProxy(server, async ({ isSwap, forward }) => {
      const reply = await forward();
      return isSwap && writes++ === 0 ? undefined : reply;
    });
    assert(await witnessAt(proxy).swap("lost", undefined, "text", NEVER));
    assertEquals(await direct.read("lost", NEVER), "text");
  });

  await t.step("a missing bucket, a wrong secret and a 403 are no missing text", async () => {
    const wrong = s3(server.url.replace("secret@", "secrets@"), { proofs: false, driver });
    using proxy = await startProxy(server, () => refusal(403, "AccessDenied"));
    const cases = [
      [witnessAt(server, "absent"), "NoSuchBucket (404)"],
      [wrong, "SignatureDoesNotMatch (403)"],
      [witnessAt(proxy), "s3:ListBucket"],
    ] as const;
    for (const [witness, reason] of cases) {
      const error = await assertRejects(() => witness.read("missing", NEVER), Error, reason);
      assert(isDenial(error), reason);
      const shown = inspect([error, witness], { depth: 20, showHidden: true });
      assert(!shown.includes("hush") && !shown.includes(S3_LOGIN.accessKeyId), shown);
    }
  });
});
