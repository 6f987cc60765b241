import { assert, assertEquals, assertRejects, assertStringIncludes, assertThrows } from "@std/assert";
import { inspect } from "node:util";
import { withoutPasswords } from "../../src/base/passwords.ts";
import { s3 } from "../../src/witness/s3.ts";
import { storeFailure } from "../../src/witness/connection/failures.ts";
import { storeUrlIn, titleOf } from "../../src/witness/connection/kinds.ts";
import { NEVER } from "./support.ts";
import { assertOneWinner, assertSwapsExactly, failure } from "./stand_ins/links.ts";
import { DRIVER, refusal, S3Server } from "./stand_ins/s3.ts";
import { join } from "./url_support.ts";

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
  const client = { config: { serviceId: "S3" }, send() {} };
  assertThrows(() => s3("s3://state", { prefix: "a" }), TypeError, "only with a client");
  assertThrows(() => s3({ config: { serviceId: "SQS" }, send() {} }, { bucket: "state" }), TypeError, "an S3Client");
  assertThrows(() => s3(client), TypeError, 'needs "bucket"');
  assertThrows(() => s3(client, { bucket: "arn:aws:s3::1:accesspoint/a.mrap" }), TypeError, "an ARN");
  assertThrows(() => s3(client, { bucket: "state", prefix: ".." }), TypeError, '"prefix"');
  assertThrows(() => s3(client, { bucket: "state", prefix: "é".repeat(257) }), TypeError, '"prefix"');
  assertThrows(() => s3(client, { bucket: "state", driver: {} }), TypeError, "@aws-sdk/client-s3");
});

Deno.test("s3: a swap stores its text only in place of the expected one", async () => {
  const server = new S3Server();
  await assertSwapsExactly(await server.connect());
  await assertOneWinner([await server.connect(), await server.connect(), await server.connect()]);
});

Deno.test("s3: a swap compares the text, whatever has happened since its read", async () => {
  for (const [texts, outcome] of [[["B"], [false, "B"]], [["C"], [false, "C"]], [["B", "A"], [true, "C"]]]) {
    const server = new S3Server();
    const [link, rival] = [await server.connect(), await server.connect()];
    await link.swap("k", undefined, "A");
    server.around = async ({ Body }, serve) => {
      if (Body !== undefined) {
        for (const text of texts.splice(0)) await rival.swap("k", await rival.read("k"), text);
      }
      return serve();
    };
    assertEquals([await link.swap("k", "A", "C"), await link.read("k")], outcome);
  }
});

Deno.test("s3: a store that ignores a condition gets no record", async () => {
  for (const ignored of ["IfMatch", "IfNoneMatch"]) {
    const link = await Object.assign(new S3Server(), { ignored }).connect();
    for (const text of ["first", "second"]) {
      await assertRejects(() => link.swap("k", undefined, text), Error, "despite");
    }
    assertEquals(await link.read("k"), undefined);
  }
});

Deno.test("s3: a failed request is no missing record, success or mismatch", async () => {
  const server = new S3Server();
  const link = await server.connect();
  for (const error of [refusal(404, "NoSuchBucket"), refusal(403, "AccessDenied"), refusal(503, "Slow"), failure({})]) {
    server.around = () => Promise.reject(error);
    await assertRejects(() => link.read("k"), Error, "planted");
    server.around = ({ Body }, serve) => Body === undefined ? serve() : Promise.reject(error);
    await assertRejects(() => link.swap("k", undefined, "text"), Error, "planted");
  }
});

Deno.test("s3: a replica is not read, and an object without an ETag is not replaced", async () => {
  const server = new S3Server();
  const link = await server.connect();
  await link.swap("k", undefined, "old");
  server.around = (_, serve) => ({ ...serve(), ReplicationStatus: "REPLICA" });
  await assertRejects(() => link.read("k"), Error, "replica");
  server.around = (_, serve) => ({ ...serve(), ETag: undefined });
  await assertRejects(() => link.swap("k", "old", "new"), Error, "ETag");
  assertEquals(await link.read("k"), "old");
});

Deno.test("s3: a write that was stored, resent and then refused is no mismatch", async () => {
  const server = new S3Server();
  const [link, rival] = [await server.connect(), await server.connect()];
  const resend = (meanwhile) => {
    server.around = async ({ Body }, serve) => {
      if (Body === undefined) return serve();
      serve();
      server.around = (_, serve) => serve();
      await meanwhile();
      throw refusal(412, "PreconditionFailed", 2);
    };
  };
  resend(() => {});
  assertEquals(await link.swap("k", undefined, "A"), true);
  resend(() => rival.swap("k", "B", "C"));
  await assertRejects(() => link.swap("k", "A", "B"), Error, "may have been stored");
});

Deno.test("s3: the bucket and the prefix of a client name the objects, and keys never collide", async () => {
  const server = new S3Server();
  const places = new Set();
  server.around = ({ Bucket, Key }, serve) => (places.add(`${Bucket}:${Key.replace(/[^/]*$/u, "")}`), serve());
  const witness = s3(server, { bucket: "state", prefix: "/a/b/", driver: DRIVER, proofs: false });
  using _member = await join(witness);
  for (const key of ["a/b", "a_b", "../probe", "k".repeat(200), "k".repeat(201)]) {
    assert(await witness.swap(key, undefined, "text", NEVER), key);
  }
  assertEquals([...places], ["state:a/b/"]);
});
