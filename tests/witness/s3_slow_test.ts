import { assert, assertEquals, assertRejects } from "@std/assert";
import { inspect } from "node:util";
import { BUCKET, S3_LOGIN, startMinio } from "../../support/harness/s3_servers.ts";
import { isDenial } from "../../src/jobs/records/denial.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { s3 } from "../../src/witness/s3.ts";
import { allowProxies, driver, openClient, refusal, RIGHTS, startProxy, witnessAt } from "./s3_support.ts";
import { NEVER, serverTest } from "./support.ts";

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
