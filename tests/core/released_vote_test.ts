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

Deno.test("a successor whose restored vote belongs to another candidate lets that one stand", () => {
  const options = { timeout: 60_000, storage: { saved: undefined } };
  const cluster = new Cluster([{ weight: 3 }, { weight: 2 }, { weight: 1 }], options);
  cluster.start();
  cluster.runUntil(() => cluster.leaders.length === 1, 10 * INTERVAL);
  // m2 grants a claim of m3, and is down when m3 releases it.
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
  const claimants = new Set();
  cluster.onSend = (from, _to, { request }) => {
    if (request?.claims.some(({ election, inOffice }) => election === "job" && !inOffice)) claimants.add(from);
  };
  cluster.command(1, { kind: "resign", election: "job", to: "m2" });
  cluster.crash(1);
  cluster.runUntil(() => cluster.leadersOf("job").length === 1, 10 * INTERVAL);
  assertEquals([...claimants], [3]);
});
