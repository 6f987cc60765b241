import { assert, assertEquals, assertRejects, assertStringIncludes, assertThrows } from "@std/assert";
import { inspect } from "node:util";
import { withoutPasswords } from "../../src/base/passwords.ts";
import { s3 } from "../../src/witness/s3.ts";
import { storeFailure } from "../../src/witness/connection/failures.ts";
import { storeUrlIn, titleOf } from "../../src/witness/connection/kinds.ts";
import { NEVER } from "./support.ts";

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
