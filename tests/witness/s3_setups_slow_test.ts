import { assert, assertEquals, assertLessOrEqual, assertMatch, assertRejects } from "@std/assert";
import { inspect } from "node:util";
import { capture, mustRun, NPM_IMPORTS } from "../../support/base/process.ts";
import { BUCKET, S3_LOGIN, s3Url, startMinio } from "../../support/harness/s3_servers.ts";
import type { Witness } from "../../src/contracts/witness.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { s3 } from "../../src/witness/s3.ts";
import { objectNameOf } from "../../src/witness/s3/objects.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { oldest } from "../../support/base/versions.ts";
import { inFullRun } from "../../support/base/full_run.ts";
import { allowProxies, driver, openClient, refusal, RIGHTS, startProxy, witnessAt } from "./s3_support.ts";
import { attach, eventually, NEVER, serverTest } from "./support.ts";

const MISMATCH = refusal(412, "PreconditionFailed");

await serverTest(["minio"], "s3: races and ETags", async (t) => {
  await using server = await startMinio();
  await allowProxies(server, ...RIGHTS);
  using client = openClient(server);
  const direct = witnessAt(server);
  await direct.swap("kept", undefined, "text", NEVER);
  const withHeaders = (headers: Record<string, string>): ReturnType<typeof startProxy> =>
    startProxy(server, async ({ forward }) => {
      const reply = await forward();
      return { ...reply, headers: { ...reply.headers, ...headers } };
    });

  await t.step("of ten rivals that start at once, one creates and one replaces", async () => {
    const rivals = Array.from({ length: 10 }, () => witnessAt(server, `${BUCKET}/race`));
    for (let race = 0; race < 20; race++) {
      const key = `race ${race >> 1}`;
      const text = await rivals[0]!.read(key, NEVER);
      const wins = await Promise.all(rivals.map((each, rival) => each.swap(key, text, `${race} ${rival}`, NEVER)));
      assertEquals(wins.filter(Boolean).length, 1);
    }
  });

  await t.step("the documented rights suffice, with weak ETags and without checksums", async () => {
    using proxy = await startProxy(server, async ({ headers, forward }) => {
      if (Object.keys(headers).some((name) => name.includes("checksum"))) return refusal(501, "NotImplemented");
      const reply = await forward();
      return { ...reply, headers: { ...reply.headers, etag: `W/${reply.headers.etag}` } };
    });
    await checkWitness(witnessAt(proxy));
  });

  await t.step("without an ETag, nothing is written", async () => {
    using proxy = await withHeaders({ etag: "" });
    await assertRejects(() => witnessAt(proxy).swap("kept", "text", "next", NEVER), Error, "without its ETag");
  });

  await t.step("a record whose ETag never matches is an error", async () => {
    using proxy = await startProxy(server, ({ isSwap, forward }) => isSwap ? MISMATCH : forward());
    await assertRejects(() => witnessAt(proxy).swap("kept", "text", "next", NEVER), Error, "has refused 6");
  });

  await t.step("a replica is refused", async () => {
    using proxy = await withHeaders({ "x-amz-replication-status": "REPLICA" });
    await assertRejects(() => witnessAt(proxy).read("kept", NEVER), Error, "is a replica");
  });

  await t.step("an object that is deleted during a swap gives false", async () => {
    await direct.swap("gone", undefined, "text", NEVER);
    using proxy = await startProxy(server, async ({ isSwap, forward }) => {
      if (!isSwap) return forward();
      await client.send(new driver.DeleteObjectCommand({ Bucket: BUCKET, Key: `democracy/${objectNameOf("gone")}` }));
      return refusal(404, "NoSuchKey");
    });
    assertEquals(await witnessAt(proxy).swap("gone", "text", "next", NEVER), false);
  });
});

await serverTest(["minio"], "s3: the forms of an ETag", async (t) => {
  await using server = await startMinio();
  await allowProxies(server, ...RIGHTS);

  await t.step("a store that matches only without quotes keeps the contract", async () => {
    using proxy = await startProxy(
      server,
      ({ headers, forward }) => headers["if-match"]?.includes('"') ? MISMATCH : forward(),
    );
    await checkWitness(witnessAt(proxy), { second: witnessAt(server) });
  });

  await t.step("one that ignores an ETag without quotes gets no record", async () => {
    using proxy = await startProxy(server, ({ headers, forward }) => {
      if (headers["if-match"]?.includes('"')) return MISMATCH;
      delete headers["if-match"];
      return forward();
    });
    await assertRejects(() => witnessAt(proxy).swap("new", undefined, "text", NEVER), Error, "despite its If-Match");
  });

  await t.step("nor does one that matches no form", async () => {
    using proxy = await startProxy(server, ({ headers, forward }) => headers["if-match"] ? MISMATCH : forward());
    await assertRejects(() => witnessAt(proxy).swap("new", undefined, "text", NEVER), Error, "with or without quotes");
    assertEquals(await witnessAt(server).read("new", NEVER), undefined);
  });

  await t.step("rivals that keep changing the probe's ETag do not fail the check", async () => {
    let rivals = 0;
    using proxy = await startProxy(server, async ({ method, path, forward }) => {
      if (method !== "GET" || !path.includes("/probe")) return forward();
      await witnessAt(server).swap("rival", undefined, "text", NEVER);
      const reply = await forward();
      return { ...reply, headers: { ...reply.headers, etag: `"${++rivals}"` } };
    });
    assertEquals(await witnessAt(proxy).swap("raced", undefined, "text", NEVER), true);
  });
});

await serverTest(["minio"], "s3: failed requests", async (t) => {
  await using server = await startMinio();
  await allowProxies(server, ...RIGHTS);
  const direct = witnessAt(server);
  await direct.swap("kept", undefined, "text", NEVER);

  await t.step("a repeated write that another has replaced has no known outcome", async () => {
    let writes = 0;
    using proxy = await startProxy(server, async ({ isSwap, forward }) => {
      const reply = await forward();
      if (!isSwap || writes++ > 0) return reply;
      await direct.swap("replaced", "text", "other", NEVER);
      return refusal(500, "InternalError");
    });
    const swap = witnessAt(proxy).swap("replaced", undefined, "text", NEVER);
    await assertRejects(() => swap, Error, "may have been stored");
  });

  await t.step("a proxy's 404 and a body that breaks off are errors", async () => {
    using lost = await startProxy(server, () => ({ status: 404, headers: {}, body: "" }));
    await assertRejects(() => witnessAt(lost).read("kept", NEVER), Error, "(404)");
    using cut = await startProxy(server, async ({ forward, response }) => {
      const { status, headers } = await forward();
      await new Promise((resolve) => response.writeHead(status, headers).write("te", resolve));
      return undefined;
    });
    using own = openClient(cut);
    for (const witness of [witnessAt(cut), s3(own, { bucket: BUCKET, proofs: false, driver })]) {
      await assertRejects(() => witness.read("kept", NEVER));
    }
  });

  await t.step("a store that asks to slow down is asked again, and checked only once", async () => {
    const requests: string[] = [];
    using proxy = await startProxy(server, ({ method, path, isSwap, forward }) => {
      if (path.includes("broken")) return refusal(400, "InvalidRequest");
      requests.push(isSwap ? "swap" : method);
      return requests.length === 6 ? refusal(503, "SlowDown") : forward();
    });
    const witness = witnessAt(proxy);
    assert(await witness.swap("slow", undefined, "one", NEVER));
    await assertRejects(() => witness.read("broken", NEVER));
    assert(await witness.swap("slow", "one", "two", NEVER));
    assertEquals(requests, ["PUT", "PUT", "GET", "PUT", "GET", "swap", "swap", "GET", "swap"]);
  });

  await t.step("no error has the token that a store quotes", async () => {
    using proxy = await startProxy(server, () => refusal(400, "ExpiredToken", "<Token-0>hush</Token-0>"));
    using own = openClient(proxy, { credentials: { ...S3_LOGIN, sessionToken: "hush" } });
    const witness = s3(own, { bucket: BUCKET, proofs: false, driver });
    const error = await assertRejects(() => witness.read("kept", NEVER), Error, "ExpiredToken");
    assert(!inspect(error, { depth: 20, showHidden: true }).includes("hush"));
  });
});

await serverTest(["minio"], "s3: queues and warnings", async (t) => {
  await using server = await startMinio();
  await allowProxies(server, ...RIGHTS);
  using client = openClient(server);
  const direct = witnessAt(server);
  await direct.swap("kept", undefined, "text", NEVER);

  await t.step("jobs queue, can leave the queue, and do not hold up the voters", async () => {
    const gate = Promise.withResolvers<void>();
    let held = 0;
    using proxy = await startProxy(server, async ({ path, forward }) => {
      if (path.includes("_jobs_")) await (held++, gate.promise);
      return forward();
    });
    using own = openClient(proxy);
    const queued = s3(own, { bucket: BUCKET, proofs: false, driver });
    await attach(queued, "kept");
    const reads = Array.from({ length: 200 }, (_, job) => queued.read(`a/jobs/${job}`, NEVER));
    await eventually(() => Promise.resolve(assert(held >= 3)));
    await assertRejects(() => queued.read("a/jobs/late", AbortSignal.timeout(10)));
    assertEquals(await queued.read("kept", AbortSignal.timeout(30_000)), "text");
    assertLessOrEqual(held, 3);
    gate.resolve();
    await Promise.all(reads);
  });

  await t.step("a member warns of a client whose sockets are all in use", async () => {
    using own = openClient(server, { requestHandler: { httpAgent: { maxSockets: 1 } } });
    const witness = s3(own, { bucket: BUCKET, proofs: false, driver });
    const warnings = await attach(witness);
    await witness.read("kept", NEVER);
    assertEquals(warnings, []);
    const reads: Promise<unknown>[] = [];
    await eventually(() => {
      for (let n = 0; n < 5; n++) reads.push(own.send(new driver.HeadBucketCommand({ Bucket: BUCKET })));
      return new Promise((resolve) => setTimeout(resolve)).then(() => {
        reads.push(witness.read("kept", NEVER));
        assertMatch(String(warnings), /^All sockets/u);
      });
    });
    await Promise.all(reads);
  });

  await t.step("a member warns once of a lifecycle rule", async () => {
    const Rules = [{ ID: "old", Status: "Enabled", Filter: { Prefix: "brief/" }, Expiration: { Days: 9 } } as const];
    await client.send(
      new driver.PutBucketLifecycleConfigurationCommand({ Bucket: BUCKET, LifecycleConfiguration: { Rules } }),
    );
    const witness = witnessAt(server, `${BUCKET}/brief`);
    const warnings = await attach(witness);
    await witness.swap("key", undefined, "text", NEVER);
    for (let read = 0; read < 2; read++) await witness.read("key", NEVER);
    assertEquals(warnings.map((each) => each.slice(0, 16)), ["A lifecycle rule"]);
  });
});

await serverTest(["minio"], "s3: SDK versions and the documentation", async (t) => {
  await using server = await startMinio();
  await allowProxies(server, ...RIGHTS);
  const direct = witnessAt(server);
  await direct.swap("kept", undefined, "text", NEVER);

  await t.step("an SDK that drops the conditions is refused, but not the oldest supported one", async () => {
    const through = async (version: string): Promise<Witness> =>
      s3(server.url, { proofs: false, driver: await import(`npm:${version}`) });
    for (const version of inFullRun(oldest("@aws-sdk/client-s3"))) await checkWitness(await through(version));
    const old = await through("@aws-sdk/client-s3@3.600.0");
    await assertRejects(() => old.swap("kept", "text", "next", NEVER), Error, "3.700 or newer");
    assertEquals(await direct.read("kept", NEVER), "text");
  });

  await t.step("the programs of docs/setups/s3.md lead, and end by themselves", async () => {
    const byUrl = await docBlock("js", 'import { s3 } from "@polis/democracy/witness"; // npm install');
    const byClient = await docBlock("js", 'import { S3Client } from "@aws-sdk/client-s3";');
    const endpoint = `http://127.0.0.1:${server.port}`;
    const options = 'proofs: false, driver: await import("npm:@aws-sdk/client-s3@3")';
    const env = { AWS_ACCESS_KEY_ID: S3_LOGIN.accessKeyId, AWS_SECRET_ACCESS_KEY: S3_LOGIN.secretAccessKey };
    for (const example of [byUrl, byClient]) {
      const program = example.replace('"@aws-sdk/client-s3"', '"npm:@aws-sdk/client-s3@3"')
        .replace('cluster: "billing"', 'source: "127.0.0.1:0", $&').replace("acme-state", BUCKET)
        .replace('?region=eu-west-1"', `?region=eu-west-1&endpoint=${endpoint}", { ${options} }`)
        .replace('region: "eu-west-1"', `$&, endpoint: "${endpoint}"`).replace("bucket:", `${options}, $&`);
      assert(program.includes(endpoint));
      const args = ["eval", "--quiet", NPM_IMPORTS, program];
      const { ok, stdout, stderr } = await capture(Deno.execPath(), args, { env, timeout: 50_000 });
      assert(ok, stderr);
      assertMatch(stdout, /Leading under token \d+/u);
    }
  });

  await t.step("an endpoint without TLS needs http://", async () => {
    const witness = s3(s3Url(`127.0.0.1:${server.port}`), { proofs: false, driver });
    await assertRejects(() => witness.read("kept", NEVER), Error, "begin the endpoint with http://");
  });
});

await serverTest(["minio"], "s3: TLS, versions, and ETags that are no hash of the text", async () => {
  const key = "-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout private.key -out public.crt";
  const subject = "-subj /CN=server -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE";
  await using server = await startMinio(
    { MINIO_KMS_SECRET_KEY: `test:${btoa("k".repeat(32))}`, MINIO_KMS_AUTO_ENCRYPTION: "on" },
    (cwd) => mustRun("openssl", `req -x509 ${key} ${subject}`.split(" "), { cwd }),
  );
  const ca = await Deno.readTextFile(`${server.folder}/public.crt`);
  const endpoint = `https://127.0.0.1:${server.port}`;
  using client = openClient(server, { endpoint, requestHandler: { httpsAgent: { ca } } });
  await client.send(
    new driver.PutBucketVersioningCommand({ Bucket: BUCKET, VersioningConfiguration: { Status: "Enabled" } }),
  );
  const witness = (more: string): Witness => s3(server.url + more, { proofs: false, driver });
  await assertRejects(() => witness("").read("key", NEVER), Error, "sslrootcert=FILE");
  await checkWitness(witness(`&sslrootcert=${server.folder}/public.crt`), { second: witness("&sslmode=no-verify") });
});
