/** What a member needs if other machines can reach it. No interface has the addresses, so nothing is sent to them. */

import { assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { adviceOn } from "../../src/options/advice.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { quiet } from "../../support/harness/members.ts";

const [, PLACEHOLDER] = /secret: "(.*?)"/u.exec(await docBlock("js", "// member.mjs"));
const SECRET = "0123456789abcdef";
const [A, B, C] = [1, 2, 3].map((host) => `192.0.2.${host}:7000`);
const LISTED = { source: A, peers: [A, B, C] };
const RECORDED = { cluster: "app", source: A, witness: { read: () => new Promise(() => {}), swap() {} } };

const join = (options) => new Democracy({ isolation: "none", logger: quiet, signals: [], ...options });

/** Returns the message with which the constructor refuses these options, or "starts". */
async function outcomeOf(options) {
  try {
    await join(options).close();
    return "starts";
  } catch (error) {
    assertEquals(error.name, "TypeError", error.message);
    return error.message;
  }
}

Deno.test("a member without a secret is refused if any address that it may have is not on loopback", async () => {
  const exposed = [
    LISTED,
    { ...LISTED, secret: undefined },
    { ...LISTED, quorum: "none" },
    { ...LISTED, ...RECORDED },
    { peers: ["127.0.0.1:7000", B, C] },
    { peers: ["alpha.invalid:7000", "beta.invalid:7000"] },
    { source: "alpha.invalid:7000", peers: ["127.0.0.1:7001"] },
    { source: "0.0.0.0:7000", peers: [A, B, C] },
    { source: "0.0.0.0:7000", advertise: "127.0.0.1:7000", peers: ["127.0.0.1:7001"] },
    { source: "127.0.0.1:7000", advertise: A, peers: [B] },
    { source: "[2001:db8::1]:7000", peers: ["[2001:db8::2]:7000"] },
    { source: A, peers: { async *watch() {} }, clusterSize: 3 },
  ];
  for (const options of exposed) {
    assertMatch(await outcomeOf(options), /needs a "secret".*set secret: false.*three deploys/u, Deno.inspect(options));
  }
});

Deno.test("a secret, the record's key, false, or loopback lets a member start", async () => {
  const healthy = [
    { ...LISTED, secret: SECRET },
    { ...LISTED, secret: false },
    { ...LISTED, secret: [null, SECRET] },
    { ...LISTED, secret: [PLACEHOLDER, SECRET] },
    RECORDED,
    { ...RECORDED, secret: false },
    { source: "127.0.0.2:0", peers: [], secret: PLACEHOLDER },
    { source: "[::1]:0", peers: [] },
    { source: "app.localhost:0", peers: [] },
    { peers: ["localhost:7000", "127.0.0.1:7001"] },
    { source: "0.0.0.0:7000", peers: ["127.0.0.1:7000", "127.0.0.1:7001"] },
  ];
  for (const options of healthy) assertEquals(await outcomeOf(options), "starts", Deno.inspect(options));
});

Deno.test("a secret that anyone can guess is refused beyond loopback, also by update()", async () => {
  for (
    const secret of [`${PLACEHOLDER}\n`, "undefined", "null", "false", [null, PLACEHOLDER], [PLACEHOLDER, "undefined"]]
  ) {
    for (const options of [LISTED, RECORDED, { ...RECORDED, source: undefined }]) {
      assertMatch(await outcomeOf({ ...options, secret }), /keeps nobody out.*old and new, then new and old/u);
    }
    await using exposed = join({ ...LISTED, secret: SECRET });
    assertThrows(() => exposed.update({ secret }), TypeError, "keeps nobody out");
    await using local = join({ source: "127.0.0.1:0", peers: [] });
    await local.update({ secret });
  }
});

Deno.test("such a secret gets a warning only while it is being replaced", () => {
  assertEquals(adviceOn({ secrets: [PLACEHOLDER] }), []);
  assertEquals(adviceOn({ secrets: [SECRET, PLACEHOLDER] }), [
    `"secret" (entry 2 of 2) is the README's placeholder; remove it once all members seal with another secret`,
  ]);
});

Deno.test("peers that name no other member are refused beyond loopback, unless the options count the voters", async () => {
  const alone = { source: A, peers: [], secret: SECRET };
  const lonely = [{}, { peers: [A, A] }, { quorum: 1 }, { source: undefined, peers: ["alpha.invalid:7000"] }];
  for (const options of lonely) {
    assertMatch(await outcomeOf({ ...alone, ...options }), /names no other member.*"clusterSize" to 1.*stop all/u);
  }
  for (const options of [{ clusterSize: 1 }, { peers: [B] }, { voters: [A] }, { quorum: "none" }, RECORDED]) {
    assertEquals(await outcomeOf({ ...alone, ...options }), "starts", Deno.inspect(options));
  }
});

Deno.test("a member whose only peer resolves to itself fails before it leads", async () => {
  const [first, second] = (await freeAddresses(2)).map((source) => {
    const at = (host) => source.replace("127.0.0.1", host);
    return { source, advertise: at("192.0.2.1"), peers: [at("localhost")], secret: SECRET, quarantine: "until-idle" };
  });
  await using member = join(first);
  await assertRejects(() => member.lead(() => {}), TypeError, "names no other member");
  await using single = join({ ...second, clusterSize: 1 });
  assertEquals(await single.lead(() => "leads"), "leads");
});

Deno.test("a test's member needs no secret, and a fake no peer", async () => {
  await using network = memoryNetwork();
  const members = [A, B].map((source) => network.join({ ...LISTED, source }));
  await network.until(() => members.some((member) => member.isLeader()));
  assertThrows(() => network.join({ source: C, peers: [] }), TypeError, "names no other member");
  await using fake = new FakeDemocracy({ ...LISTED, clusterSize: undefined, voters: undefined });
  await using unset = new FakeDemocracy({ ...LISTED, source: undefined });
  await Promise.all([fake.ready, unset.ready]);
});
