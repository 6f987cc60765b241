import { assertEquals } from "@std/assert";
import { Cluster } from "./cluster.ts";
import { INTERVAL } from "./harness.ts";

const JOB = { kind: "enter", election: "job", byWeight: true, rebalances: false } as const;

Deno.test("a member stands as soon as a failed candidate releases its vote in a named election", () => {
  const cluster = new Cluster([{ weight: 3 }, { weight: 2 }, { weight: 1 }], { timeout: 60_000 });
  cluster.start();
  cluster.runUntil(() => cluster.leaders.length === 1, 10 * INTERVAL);
  // The peers grant the claims of m1, which gets no answer and backs off.
  let kind = "";
  cluster.onSend = (_from, _to, message) => void (kind = message.kind);
  cluster.passes = (_from, to) => to !== 1 || kind !== "votes";
  cluster.command(1, JOB);
  cluster.run(INTERVAL / 2);
  for (const n of [2, 3]) cluster.command(n, JOB);
  cluster.runUntil(() => cluster.leadersOf("job").length === 1, 10 * INTERVAL);
});

/** m1 leads "job". m2 has restored a vote for m3, whose release it missed while it was down. */
function withRestoredVote(size) {
  const configs = Array.from({ length: size }, (_, index) => ({ weight: size - index }));
  const cluster = new Cluster(configs, { timeout: 60_000, storage: { saved: undefined } });
  cluster.start();
  cluster.runUntil(() => cluster.leaders.length === 1, 10 * INTERVAL);
  cluster.command(3, JOB);
  cluster.runUntil(() => cluster.saves.get(2).at(-1).votes.some(([election]) => election === "job"), 10 * INTERVAL);
  cluster.crash(2);
  cluster.command(3, { kind: "withdraw", election: "job" });
  cluster.run(INTERVAL);
  cluster.command(1, JOB);
  cluster.runUntil(() => cluster.leadersOf("job")[0] === 1, 10 * INTERVAL);
  cluster.start(2);
  for (const n of [2, 3]) cluster.command(n, JOB);
  cluster.run(5 * INTERVAL);
  return cluster;
}

/** Returns the members that claim "job" after m1 has named m2, until one of them leads. */
function claimantsAfter(cluster, reason) {
  const claimants = new Set();
  cluster.onSend = (from, _to, { request }) => {
    if (request?.claims.some(({ election, inOffice }) => election === "job" && !inOffice)) claimants.add(from);
  };
  cluster.command(1, { kind: "resign", election: "job", to: "m2", reason });
  cluster.runUntil(() => cluster.leadersOf("job").length === 1, 10 * INTERVAL);
  return [...claimants];
}

Deno.test("a successor that needs the old leader's vote lets the candidate that holds its own go first", () => {
  assertEquals(claimantsAfter(withRestoredVote(3), "closed"), [3]);
});

Deno.test("a successor without its own vote stands if the others are a quorum, or the application chose it", () => {
  assertEquals(claimantsAfter(withRestoredVote(5), "closed"), [2]);
  assertEquals(claimantsAfter(withRestoredVote(3), "requested"), [2]);
});

Deno.test("a successor stands after all if the holder of its vote does not", () => {
  const cluster = withRestoredVote(3);
  cluster.command(3, { kind: "withdraw", election: "job" });
  assertEquals(claimantsAfter(cluster, "closed"), [2]);
});
