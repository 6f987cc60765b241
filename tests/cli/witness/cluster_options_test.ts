import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { clusterOf, isPodsVoters, readClusterOptions } from "../../../src/cli/witness/cluster_options.ts";
import { UsageError } from "../../../src/cli/errors/usage_error.ts";

const LOCAL = { kind: "local", name: "app" };

Deno.test("a setting is refused without the one that it needs", async () => {
  for (
    const [values, named] of [
      [{ witnessDirectory: "folder" }, "--witness-directory"],
      [{ witnessProofs: true }, "--witness-proofs"],
      [{ formerLock: "leases/old" }, "--former-lock"],
      [{ leaderService: "leader" }, "--leader-service"],
      [{ witnessTable: "table" }, "--witness-table"],
      [{ witnessSchema: "schema", store: LOCAL }, "--witness-schema"],
      [{ witness: true }, "--service"],
      [{ peers: ["dns:localhost:1", "127.0.0.1:2"] }, "dns:"],
      [{ peers: ["dns:localhost:123456"] }, "dns:"],
    ]
  ) await assertRejects(() => readClusterOptions(values, {}), UsageError, named);
  const peers = ["127.0.0.1:1", "127.0.0.1:2"];
  const values = { peers, witnessTable: "table", store: { kind: "postgres" } };
  assertEquals(await readClusterOptions(values, {}), { options: { peers } });
});

Deno.test("the cluster's name comes from its setting, the election's or the pod, and a store needs one", () => {
  const names = [{ cluster: "a", election: "b" }, { election: "b" }, { witness: LOCAL }];
  assertEquals(names.map((values) => clusterOf(values, { cluster: "c" })), ["a", "b", "c"]);
  assertThrows(() => clusterOf({ witness: LOCAL }, {}), UsageError, "--cluster");
});

Deno.test("only in a pod is a single number the count of voters", () => {
  const counts = [["3"], ["3", "4"], ["127.0.0.1:3"]].map((voters) => isPodsVoters({ service: "app", voters }));
  assertEquals([counts, isPodsVoters({ voters: ["3"] })], [[true, false, false], false]);
});
