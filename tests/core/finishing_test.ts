/** Nobody stands while a former leader's work ends after a planned stop. */

import { assert, assertEquals } from "@std/assert";
import { Cluster } from "./cluster.ts";
import { INTERVAL, TIMEOUT } from "./harness.ts";

const ENTER = { kind: "enter", election: "job", byWeight: true, rebalances: false };
const close = (cluster, n) => cluster.command(n, { kind: "close" });
const crash = (cluster, n) => cluster.crash(n);
const leaders = (cluster) => [cluster.leadersOf(""), cluster.leadersOf("job")];

function start(cluster, ...members) {
  cluster.start(...members);
  for (const n of members) cluster.command(n, ENTER);
  cluster.run(4 * TIMEOUT);
}

/** Restarts the followers of m1, which leads both elections with work that does not end. */
function restarted(stop, before = () => {}) {
  const cluster = new Cluster([3, 2, 1].map((weight) => ({ weight })));
  cluster.finishes = false;
  start(cluster, 1, 2, 3);
  assertEquals(leaders(cluster), [[1], [1]]);
  before(cluster);
  for (const n of [2, 3]) stop(cluster, n);
  cluster.run(TIMEOUT / 2);
  start(cluster, 2, 3);
  return cluster;
}

Deno.test("each election waits until its own work has finished", () => {
  const cluster = restarted(close);
  assertEquals(leaders(cluster), [[], []]);
  cluster.command(1, { kind: "finished", election: "job" });
  cluster.run(TIMEOUT);
  assertEquals(leaders(cluster), [[], [1]]);
  cluster.command(1, { kind: "finished" });
  cluster.run(TIMEOUT);
  assertEquals(leaders(cluster), [[1], [1]]);
});

Deno.test("nobody waits after a crash, even if a voter has left some time before", () => {
  const cluster = restarted(crash, (cluster) => {
    close(cluster, 3);
    cluster.run(2 * TIMEOUT);
  });
  assertEquals(leaders(cluster), [[1], [1]]);
});

Deno.test("a closing leader is waited for, however its voters have ended", () => {
  const cluster = restarted(crash, (cluster) => cluster.command(1, { kind: "step-down", keep: ["", "job"] }));
  assertEquals(leaders(cluster), [[], []]);
});

const ENDS = {
  "stalls": (cluster) => cluster.command(1, { kind: "stall", stalled: true }),
  "leaves": (cluster) => close(cluster, 1),
  "is heard, but hears nobody": (cluster) => [2, 3].forEach((n) => cluster.block(n, 1)),
};

for (const [name, end] of Object.entries(ENDS)) {
  Deno.test(`the wait ends when the finishing member ${name}`, () => {
    const cluster = restarted(close);
    end(cluster);
    cluster.run(2 * TIMEOUT);
    assertEquals(leaders(cluster), [[2], [2]]);
  });
}

Deno.test("a last resort leaves the vacancy to the others from the end of the wait", () => {
  const cluster = restarted(close);
  for (const election of [undefined, "job"]) {
    for (const n of [1, 2]) cluster.command(n, { kind: "last-resort", election, isLastResort: true });
    cluster.run(4 * TIMEOUT);
    cluster.command(1, { kind: "finished", election });
    cluster.runUntil(() => cluster.leadersOf(election ?? "").length > 0, TIMEOUT);
    assertEquals(cluster.leadersOf(election ?? ""), [3]);
  }
});

Deno.test("a voter without a quarantine waits for an election list that is lost again and again", () => {
  const cluster = restarted(close);
  cluster.onSend = (_from, _to, { kind }) => cluster.passes = () => kind !== "list";
  for (const n of [2, 3]) cluster.reconfigure(n, { quarantine: "until-idle" });
  cluster.start(2, 3);
  for (const n of [2, 3]) cluster.command(n, ENTER);
  cluster.run(TIMEOUT - 10);
  assertEquals(leaders(cluster), [[], []]);
  cluster.run(TIMEOUT);
  assert(leaders(cluster).every(({ length }) => length === 1), "that wait has an end");
});

for (const stop of [crash, close]) {
  Deno.test(`a peer's ${stop.name} before its election list arrives does not cost a long timeout`, () => {
    const cluster = new Cluster([3, 2, 1].map((weight) => ({ weight })), { timeout: 30_000, quarantine: "until-idle" });
    cluster.onSend = (from, _to, { kind }) => cluster.passes = () => from !== 3 || kind !== "list";
    start(cluster, 3);
    cluster.start(1, 2);
    for (const n of [1, 2]) cluster.command(n, ENTER);
    cluster.run(2 * INTERVAL);
    assertEquals(leaders(cluster), [[], []]);
    stop(cluster, 3);
    cluster.run(5 * INTERVAL);
    assertEquals(leaders(cluster).map(({ length }) => length), [1, 1]);
  });
}
