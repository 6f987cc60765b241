import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import type { MemberInfo } from "../../src/core/effect.ts";
import type { AliveRumor, Message, Status } from "../../src/core/message/message.ts";
import { DROP_TEXTS, OTHER_KEY } from "../../src/worker/diagnostics/drop_texts.ts";
import { type DropContext, hasHint, hintOf } from "../../src/worker/diagnostics/hints.ts";
import { mismatchText, noticeText, refusalText } from "../../src/worker/diagnostics/mismatches.ts";
import { DROP_REASONS, type DropReason } from "../../src/ipc/counters.ts";
import { ROOT } from "../../support/base/process.ts";

const HINTED = (Object.keys(DROP_TEXTS) as DropReason[]).filter(hasHint);
const SELF = { id: "m0", source: "10.0.0.7:1" };
const MEMBERS: readonly MemberInfo[] = [
  { id: "m1", boot: "1".repeat(16), source: "10.0.0.8:1", weight: 1, eligible: true, voter: true },
];

const status = (id: string): Status => ({ id, address: "10.0.0.9:1" } as Status);
const rumor = (id: string): AliveRumor => ({ kind: "alive", id, address: "10.0.0.99:1" } as AliveRumor);

function context(message: Partial<Message> & { readonly kind: string } | undefined): DropContext {
  const told = message as Message | undefined;
  return { source: "10.0.0.9:7", message: told, self: SELF, members: MEMBERS, cluster: undefined };
}

Deno.test("a duplicate id is always reported with both addresses", () => {
  const ping = (id: string, rumors: readonly AliveRumor[] = []): DropContext =>
    context({ kind: "ping", status: status(id), gossip: { leaderHint: undefined, rumors } });
  const page = context({ kind: "page", rumors: [rumor("m1")] });
  assertEquals(
    hintOf("duplicate-id", ping("m0")),
    'the member at 10.0.0.9:7 has the "id" "m0", and so does this member, at 10.0.0.7:1; it must be unique',
  );
  assertEquals(
    hintOf("duplicate-id", ping("m1")),
    'the member at 10.0.0.9:7 has the "id" "m1", and so does the member at 10.0.0.8:1; it must be unique',
  );
  assertEquals(
    hintOf("duplicate-id", ping("m2", [rumor("m3"), rumor("m0")])),
    'the member at 10.0.0.99:1 has the "id" "m0", and so does this member, at 10.0.0.7:1; it must be unique',
  );
  assertStringIncludes(hintOf("duplicate-id", page), "10.0.0.99:1");
  assertStringIncludes(hintOf("duplicate-id", page), "10.0.0.8:1");
});

Deno.test("every other hint names where the datagram came from", () => {
  for (const reason of HINTED.filter((reason) => reason !== "duplicate-id")) {
    const hint = hintOf(reason, context(undefined));
    assertStringIncludes(hint, "10.0.0.9:7", reason);
  }
  assertMatch(
    hintOf("duplicate-id", context({ kind: "leave" })),
    /unique; the last datagram .* came from 10\.0\.0\.9:7$/,
  );
});

Deno.test("the documented alert covers every reason that is an attack or a mistake, and each with a hint", async () => {
  const rules = await Deno.readTextFile(`${ROOT}/scripts/operations/democracy.rules.yaml`);
  const [, reasons = ""] = /alert: DemocracyForgedDatagrams[^]*?democracy_reason=~"([^"]+)"/u.exec(rules) ?? [];
  const suspicious = Object.keys(DROP_REASONS).filter((reason) => DROP_REASONS[reason] === "suspicious");
  assertEquals(new Set(reasons.split("|")), new Set(suspicious));
  for (const reason of HINTED) assert(suspicious.includes(reason), `the alert should cover ${reason}`);
});

Deno.test("a mismatch names the other member, the side that differs, and the values of both", () => {
  const day = 86_400_000;
  const rows = [
    ["clock-ahead", 9.94 * day, /term that is 9\.9 days ahead/u],
    ["own-clock-ahead", 10 * day, /this machine's clock is 10 days ahead/u],
    ["longer-timeout", 3000, /3000 ms.* longer .* 1000 ms/u],
    ["shorter-timeout", 500, /500 ms.* shorter .* 1000 ms/u],
    ["unlisted", 0, /not count here/u],
    ["own-unlisted", 0, /not count there/u],
    ["other-voters", 2, /by 2 voters/u],
    ["witness", 0, /has a "witness"/u],
    ["no-witness", 0, /has no "witness"/u],
    ["too-many-elections", 64, /64 elections/u],
    ["foreign", 1, /"shop".* one voter /u],
  ];
  for (const [what, value, pattern] of rows) {
    const text = mismatchText({ what, member: MEMBERS[0], value }, { cluster: "shop", timeout: 1000 });
    assertMatch(text, /^"m1" at 10\.0\.0\.8:1 /u);
    assertMatch(text, pattern);
  }
});

Deno.test("a bad seal is blamed on the witness's key only if this member uses that key", () => {
  const isBlamed = (reason, keyring) => refusalText({ reason }, { cluster: "shop", keyring }) === OTHER_KEY;
  const keyrings = [{ sharesKey: true }, { sharesKey: false }, undefined];
  assertEquals(keyrings.map((keyring) => isBlamed("bad-seal", keyring)), [true, false, false]);
  const [notice, own] = [{ reason: "other-cluster", cluster: "bank" }, { cluster: "shop", keyring: keyrings[0] }];
  assertMatch(noticeText(notice, "10.0.0.9:7", own), /10\.0\.0\.9:7.*"bank".*"shop"/u);
});
