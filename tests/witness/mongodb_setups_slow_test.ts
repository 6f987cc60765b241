import { assert, assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { inspect } from "node:util";
import { administer, startMongodb, startReplicaSet } from "../../support/harness/mongodb_servers.ts";
import { capture, mustRun, NPM_IMPORTS } from "../../support/base/process.ts";
import { isDenial } from "../../src/jobs/records/denial.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { tested } from "../../support/base/versions.ts";
import { checkDrivers } from "./mongodb_drivers.ts";
import { mongoWitness, openMongo } from "./mongodb_support.ts";
import { eventually, NEVER, serverTest } from "./support.ts";
import { join } from "./url_support.ts";

/** Runs a program, which must end by itself. */
async function outputOf(program: string, url: string): Promise<string> {
  const options = { env: { MONGODB_URI: url }, timeout: 40_000 };
  const { ok, stdout, stderr } = await capture(Deno.execPath(), ["eval", "--quiet", NPM_IMPORTS, program], options);
  assert(ok, stderr);
  return stdout;
}

await serverTest(["mongodb"], "mongodb: failures, load and a crash in a replica set", async (t) => {
  await using set = await startReplicaSet(10_000);
  const primary = await set.primary();

  await checkDrivers(t, set);

  await t.step("a transaction of Mongoose does not undo a swap", async () => {
    const { default: mongoose } = await import("npm:mongoose@9");
    mongoose.set("transactionAsyncLocalStorage", true);
    const connection = await mongoose.createConnection(set.url).asPromise();
    await using _closing = { [Symbol.asyncDispose]: () => connection.close() };
    const witness = mongoWitness(connection);
    const work = async (): Promise<void> => {
      assert(await witness.swap("mongoose", undefined, "kept", NEVER));
      throw new Error("rolled back");
    };
    await assertRejects(() => connection.transaction(work), Error, "rolled back");
    assertEquals(await witness.read("mongoose", NEVER), "kept");
  });

  await t.step("Mongoose's dbName and useDb() need the option, even while it connects", async () => {
    const { default: mongoose } = await import("npm:mongoose@9");
    const connection = mongoose.createConnection(set.url, { dbName: "staging" });
    await using _closing = { [Symbol.asyncDispose]: () => connection.close() };
    assertThrows(() => mongoWitness(connection), TypeError, 'Mongoose uses "staging"');
    await connection.asPromise();
    assertThrows(() => mongoWitness(connection), TypeError, 'Mongoose uses "staging"');
    assertThrows(() => mongoWitness(connection.useDb("other")), TypeError, 'Mongoose uses "other"');
    assert(await mongoWitness(connection, { database: connection.name }).swap("own", undefined, "text", NEVER));
    assertEquals(await mongoWitness(connection.db).read("own", NEVER), "text");
  });

  await t.step("a burst of calls queues, and the voters' record overtakes it", async () => {
    await using client = openMongo(set.url);
    const witness = mongoWitness(client);
    using _member = await join(witness);
    let done = 0;
    const burst = Array.from({ length: 400 }, async (_, index) => {
      assert(await witness.swap(`billing/jobs/${index}`, undefined, "x", NEVER));
      done++;
    });
    await witness.read("billing", NEVER);
    assert(done < burst.length / 2);
    await Promise.all(burst);
  });

  await t.step("a client of any version lends only its settings", async () => {
    for (const version of tested("mongodb")) {
      const { MongoClient } = await import(`npm:${version}`);
      const client = new MongoClient(set.url, { appName: `shop ${version}` });
      const witness = mongoWitness(client);
      using member = await join(witness);
      await witness.read("billing", NEVER);
      const { inprog } = await administer(primary, { currentOp: 1, $all: true, appName: `shop ${version}` });
      assertEquals([inprog.length > 0, client.topology, member.warnings], [true, undefined, []]);
    }
  });

  await t.step("a swap survives a crash of all servers that follows at once", async () => {
    const witness = mongoWitness(set.url);
    assert(await witness.swap("crash", undefined, "kept", NEVER));
    await set.restart();
    assertEquals(await eventually(() => witness.read("crash", NEVER)), "kept");
  });
});

await serverTest(["mongodb"], "mongodb: crashes and programs on a standalone server", async (t) => {
  await using server = await startMongodb("--journalCommitInterval", "500");

  await t.step("a read returns no text that a crash could undo", async () => {
    await using client = openMongo(server.url);
    const witness = mongoWitness(client);
    assert(await witness.swap("unsaved", undefined, "old", NEVER));
    const documents = client.db().collection<{ _id: string; text: string }>("democracy_witness");
    // It stands for another member's swap, which is visible before it is in the journal.
    await documents.updateOne({ _id: "unsaved" }, { $set: { text: "new" } }, { writeConcern: { journal: false } });
    assertEquals(await witness.read("unsaved", NEVER), "new");
    await server.stop();
    await server.start();
    assertEquals(await eventually(() => witness.read("unsaved", NEVER)), "new");
  });

  await t.step("a swap survives a crash that follows at once", async () => {
    // Without the wait for the journal, about every second swap is lost.
    for (let round = 0; round < 8; round++) {
      assert(await mongoWitness(server.url).swap(`crash-${round}`, undefined, "kept", NEVER));
      await server.stop();
      await server.start();
      assertEquals(await mongoWitness(server.url).read(`crash-${round}`, NEVER), "kept");
    }
  });

  await t.step("a document of another program is neither read nor replaced", async () => {
    await using client = openMongo(server.url);
    await client.db().collection<{ _id: string }>("democracy_witness").insertOne({ _id: "foreign" });
    await assertRejects(() => mongoWitness(client).swap("foreign", undefined, "x", NEVER), Error, "has no text");
  });

  await t.step("an idle client lets the process end, and a later call opens another", async () => {
    const program = `import { mongodb } from "@polis/democracy/witness";
      const witness = mongodb(process.env.MONGODB_URI, { proofs: false, driver: await import("npm:mongodb@8") });
      const { signal } = new AbortController();
      await witness.swap("idle", undefined, "stored", signal);
      await new Promise((resolve) => setTimeout(resolve, 1000));
      console.log(await witness.read("idle", signal));`;
    assertEquals(await outputOf(program, server.url), "stored\n");
  });

  await t.step("the programs of docs/setups/mongodb.md lead", async () => {
    const byUrl = await docBlock("js", 'import { mongodb } from "@polis/democracy/witness";');
    const byClient = await docBlock("js", 'import { MongoClient } from "mongodb";');
    for (const example of [byUrl, byClient]) {
      const program = example.replace('"mongodb"', '"npm:mongodb@8"')
        .replace('cluster: "billing"', 'source: "127.0.0.1:0", $&')
        .replace(/witness: mongodb\([\w.]+/u, '$&, { proofs: false, driver: await import("npm:mongodb@8") }');
      assertMatch(await outputOf(program, server.url), /Leading under token \d+/u);
    }
  });

  await t.step("a server that is down at the start is named, and found later", async () => {
    await server.stop();
    const witness = mongoWitness(`${server.url}?serverSelectionTimeoutMS=500`);
    await assertRejects(() => witness.read("idle", NEVER), Error, `:${server.port}: connect ECONNREFUSED`);
    await server.start();
    assertEquals(await eventually(() => witness.read("idle", NEVER)), "stored");
  });
});

await serverTest(["mongodb"], "mongodb: the documented rights suffice, and a refusal says what to do", async () => {
  await using server = await startMongodb("--auth");
  const as = (login: string, query = "?authSource=admin") => server.url.replace("//", `//${login}@`) + query;
  await administer(server, { createUser: "root", pwd: "root", roles: ["root"] });
  await using root = openMongo(as("root:root"));
  const privileges = [{
    resource: { db: "app", collection: "democracy_witness" },
    actions: ["find", "insert", "update"],
  }];
  await root.db("admin").command({ createRole: "witness", privileges, roles: [] });
  await root.db("admin").command({ createUser: "app", pwd: "hunter2@:/", roles: ["witness"] });
  await checkWitness(mongoWitness(as("app:hunter2@:%2F")));
  const refused = {
    "authSource=admin": mongoWitness(as("app:hunter2@:%2F", "")),
    "db.grantRolesToUser": mongoWitness(as("app:hunter2@:%2F"), { collection: "other" }),
  };
  for (const [remedy, witness] of Object.entries(refused)) {
    const error = await assertRejects(() => witness.read("key", NEVER), Error, remedy);
    assert(isDenial(error));
    assert(!inspect([error, witness], { depth: 20, showHidden: true }).includes("hunter2"));
  }
});

await serverTest(["mongodb"], "mongodb: TLS works, and its failures name the parameter", async () => {
  const folder = await Deno.makeTempDir();
  await using _removal = { [Symbol.asyncDispose]: () => Deno.remove(folder, { recursive: true }) };
  const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=server -addext subjectAltName=IP:127.0.0.1 " +
    "-addext basicConstraints=CA:FALSE -keyout key.pem -out crt.pem";
  await mustRun("openssl", request.split(" "), { cwd: folder });
  const [key, certificate, both] = [`${folder}/key.pem`, `${folder}/crt.pem`, `${folder}/both.pem`];
  await Deno.writeTextFile(both, await Deno.readTextFile(key) + await Deno.readTextFile(certificate));
  await using server = await startMongodb(
    ...["--tlsMode", "requireTLS", "--tlsCertificateKeyFile", both, "--tlsCAFile", certificate],
    "--tlsAllowConnectionsWithoutCertificates",
  );
  const read = (query: string) => mongoWitness(`${server.url}?${query}`).read("key", NEVER);
  assertEquals(await read(`tls=true&tlsCAFile=${certificate}`), undefined);
  await Promise.all([
    assertRejects(() => read("tls=true"), Error, "tlsCAFile=FILE"),
    assertRejects(() => read(""), Error, "set tls=true"),
  ]);
});
