import { assertEquals, assertMatch } from "@std/assert";
import { NO_QUORUM, type QuorumReport, reasonOf, type VoterInfo } from "../../src/ipc/quorum.ts";

const NOW = 1_800_000_000_000;
const ANY: VoterInfo = {
  source: "10.0.0.7:1",
  id: "m7",
  self: false,
  since: NOW - 5000,
  until: null,
  reason: null,
  state: "votes",
};

function report(voters: readonly Partial<VoterInfo>[], others: Partial<QuorumReport> = {}): QuorumReport {
  return {
    ...NO_QUORUM,
    needed: 2,
    size: voters.length,
    candidates: 1,
    reachable: 1,
    voters: voters.map((voter) => ({ ...ANY, ...voter })),
    ...others,
  };
}

Deno.test("each kind of silent voter is listed with its known state", () => {
  const why = reasonOf(
    report([
      { self: true },
      { source: "10.0.0.8:1", state: "silent", since: null },
      { source: "10.0.0.9:1", state: "ignored", reason: 'it has a different "cluster"' },
      { source: "10.0.0.10:1", state: "one-way" },
      { source: "beta:1", state: "unresolved", id: null },
    ], { needed: 3 }),
    NOW,
  );
  assertEquals(
    why.split(". Check")[0],
    "This member has no quorum: 1 of 5 voters answers, 3 are needed; silent: 10.0.0.8:1 (never heard); " +
      'ignored: 10.0.0.9:1 (it has a different "cluster"); heard, but they do not hear this member: 10.0.0.10:1; ' +
      "host names without an address: beta:1 (for 5 s)",
  );
});

Deno.test("a long list of silent voters is truncated, and those without an address are counted", () => {
  const voters = Array.from({ length: 14 }, (_, index) => ({ source: `10.0.0.${index}:1`, state: "silent" as const }));
  assertMatch(
    reasonOf(report(voters, { needed: 9, size: 17 }), NOW),
    /10\.0\.0\.9:1 \(for 5 s\) and 4 more; not known yet: the addresses of 3\. /,
  );
});

Deno.test("a quorum in quarantine says how long it lasts", () => {
  const why = reasonOf(
    report([{ state: "votes" }, { source: "10.0.0.8:1", state: "quarantined", until: NOW + 2400 }], { isQuorum: true }),
    NOW,
  );
  assertEquals(
    why,
    "Nobody can be elected yet: 1 of 2 voters votes, 2 are needed; in quarantine after starting: 10.0.0.8:1 (for up to 2 s more)",
  );
});

Deno.test("a quorum reports whether it has an eligible candidate", () => {
  const voters = [{ state: "votes" as const }, { state: "votes" as const }];
  assertMatch(
    reasonOf(report(voters, { isQuorum: true, candidates: 0 }), NOW),
    /^There is no candidate: .*work has failed/,
  );
  assertEquals(reasonOf(report(voters, { isQuorum: true }), NOW), "An election is under way");
});

Deno.test("the voters are not known yet", () => {
  assertMatch(reasonOf(NO_QUORUM, NOW), /discovery has not reported/);
});

Deno.test("too few listed voters are the cause, not secrets or UDP", () => {
  const alone = reasonOf(report([{ self: true }], { size: 3 }), NOW);
  assertMatch(
    alone,
    /1 of 3 voters answers, 2 are needed\. Discovery lists fewer voters than the quorum needs, only 1\./,
  );
  const named = reasonOf(report([{ self: true }, { source: "b:1", state: "unresolved" }]), NOW);
  assertMatch(named, /without an address: b:1 \(for 5 s\)\. Discovery lists fewer voters .* only 1\./);
  for (const why of [alone, named]) assertEquals(why.match(/secret|UDP/), null);
});

Deno.test("secrets are suspected only if a voter has never answered", () => {
  const why = (since: number | null): string =>
    reasonOf(report([{ self: true }, { state: "silent" }, { state: "silent", since }]), NOW);
  assertMatch(why(NOW - 5000), /\. They answered before: check whether they were stopped, scaled away or cut off$/);
  assertMatch(why(null), /\. Check that they are running, have the same "cluster" and "secret"/);
});

Deno.test("a late network is named if the voters or this member are on loopback, and only then", () => {
  const namesIt = (source, voter) => {
    const others = { source, witness: { error: null }, wait: { reason: "unreachable", addresses: [voter] } };
    return reasonOf(report([], others), NOW).includes("before its network");
  };
  const [late, early] = ["127.0.0.1:12345", "10.0.0.7:12345"];
  assertEquals([namesIt(late, late), namesIt(late, early), namesIt(early, late)], [true, true, true]);
  assertEquals(namesIt(early, "10.0.0.8:12345"), false);
});

Deno.test("only voters that are all on loopback are said to be in another network", () => {
  const witness = { error: null, waitsUntil: null };
  const texts = (addresses) => [
    reasonOf(report([], { witness, wait: { reason: "unreachable", addresses } }), NOW),
    reasonOf(report([], { witness, wait: { reason: "unheard", addresses } }), NOW),
    reasonOf(report([{ self: true }, ...addresses.map((source) => ({ source, state: "silent", since: null }))]), NOW),
  ];
  const onLoopback = texts(["127.0.0.1:7000", "[::1]:7000"]);
  for (const text of onLoopback) assertMatch(text, /on loopback.* share (?:no|one) network/u);
  assertEquals(onLoopback[0].includes("Open"), false);
  for (const text of texts(["127.0.0.1:7000", "10.0.0.127:7000"])) {
    assertMatch(text, /UDP/u);
    assertEquals(text.includes("loopback"), false);
  }
});
