import { assertEquals } from "@std/assert";
import { quorumStatusOf } from "../../src/core/step.ts";
import { Cluster } from "./cluster.ts";

Deno.test("a listed member that is known only from gossip keeps a member from founding a cluster", () => {
  const cluster = new Cluster([{}, {}, {}], {
    witness: { outage: 120_000, loneOutage: 15_000, founding: "when-heard" },
  });
  const waitOf = (n) => quorumStatusOf(cluster.state(n)).witness.wait;
  cluster.cut(1, 3);
  cluster.start();
  for (const n of [1, 2]) {
    const ticket = { sentAt: { now: 0, wall: cluster.state(n).context.wall }, adoptions: 0, isWrite: false };
    cluster.command(n, { kind: "witness", ticket, record: null });
  }
  cluster.runUntil(() => cluster.state(1).membership.byBoot.size === 2, 2000);
  assertEquals([waitOf(1), waitOf(2)], [{ reason: "unheard", addresses: [cluster.configs[2].address] }, {
    reason: "founding",
  }]);
});
