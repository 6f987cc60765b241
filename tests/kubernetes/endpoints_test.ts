import { assertEquals } from "@std/assert";
import { includes, readEndpoints, readSlices } from "../../src/kubernetes/endpoints.ts";

const RULES = { port: 7, including: "running" } as const;

Deno.test("includes reads conditions as the API documents them", () => {
  // Columns: the conditions, then whether the endpoint counts as running, serving and ready.
  const table: readonly [unknown, boolean, boolean, boolean][] = [
    [{ ready: true, serving: true, terminating: false }, true, true, true],
    [{ ready: false, serving: true, terminating: true }, true, true, false],
    [{ ready: false, serving: false, terminating: true }, true, false, false],
    [{ ready: false, serving: false, terminating: false }, true, false, false],
    [{ ready: false }, true, true, false],
    [{ ready: true, serving: true, terminating: true }, true, true, true],
    [{ ready: null, serving: null }, true, true, true],
    [{}, true, true, true],
    [undefined, true, true, true],
    ["nonsense", true, true, true],
  ];
  for (const [conditions, running, serving, ready] of table) {
    const found = (["running", "serving", "ready"] as const).map((including) => includes(including, conditions));
    assertEquals(found, [running, serving, ready], JSON.stringify(conditions));
  }
});

Deno.test("readSlices joins slices and families, and takes each pod once", () => {
  const found = readSlices([
    { addressType: "IPv4", endpoints: [{ addresses: ["10.0.0.1"], targetRef: { name: "app-0" } }] },
    { addressType: "IPv4", endpoints: [{ addresses: ["10.0.0.1"] }, { addresses: ["10.0.0.2", "10.0.0.3"] }] },
    { addressType: "IPv6", endpoints: [{ addresses: ["FD00:0::1"] }, { addresses: ["::ffff:10.0.0.4"] }] },
    { addressType: "FQDN", endpoints: [{ addresses: ["10.0.0.9"] }] },
  ], RULES);
  assertEquals([...found.ipv4], ["10.0.0.1:7", "10.0.0.2:7", "10.0.0.4:7"]);
  assertEquals([...found.ipv6], ["[fd00::1]:7"]);
  assertEquals(found.names.get("10.0.0.1:7"), "app-0");
});

Deno.test("a pod that is stuck in Terminating lends nothing to the pod that has got its address", () => {
  const at = (targetRef, conditions, zone) => ({ addresses: ["10.0.0.1"], targetRef, conditions, zone });
  const slices = (endpoints) =>
    endpoints.map((each) => ({ endpoints: [each], ports: each.conditions.terminating ? [{ port: 7 }] : [] }));
  for (const name of ["app-4", "app-1"]) {
    for (const serving of [true, false]) {
      const ghost = at({ name, uid: "old" }, { serving: !serving, terminating: true }, "a");
      const heir = at({ name: "app-1", uid: "new" }, { serving });
      for (const rules of [RULES, { ...RULES, including: "serving" }]) {
        for (const order of [[ghost, heir], [heir, ghost], [ghost, heir, ghost]]) {
          assertEquals(readSlices(slices(order), rules), readSlices(slices([heir]), rules));
        }
      }
    }
  }
});

Deno.test("a pod that two slices list is terminating if either says so", () => {
  const listed = (terminating) => ({
    endpoints: [{ addresses: ["10.0.0.1"], targetRef: { name: "app-0", uid: "u" }, conditions: { terminating } }],
  });
  for (const order of [[true, false], [false, true]]) {
    assertEquals([...readSlices(order.map(listed), RULES).terminating], ["10.0.0.1:7"]);
  }
});

Deno.test("readSlices and readEndpoints skip malformed entries", () => {
  const nonsense = [
    ...[null, 7, "text", [], {}, { endpoints: {} }, { endpoints: [null, {}, { addresses: "10.0.0.1" }] }],
    ...[{ endpoints: [{ addresses: [] }, { addresses: [null] }, { addresses: ["host.name"] }] }],
    ...[{ subsets: {} }, { subsets: [null, { addresses: [null, {}, { ip: 7 }, { ip: "host.name" }] }] }],
  ];
  for (const read of [readSlices, readEndpoints]) {
    const { ipv4, ipv6 } = read(nonsense, RULES);
    assertEquals([ipv4.size, ipv6.size], [0, 0]);
  }
});

Deno.test("readEndpoints merges subsets, and omits unready pods on request", () => {
  const objects = [{
    subsets: [
      { addresses: [{ ip: "10.0.0.1", targetRef: { name: "app-0" } }], notReadyAddresses: [{ ip: "10.0.0.2" }] },
      { notReadyAddresses: [{ ip: "10.0.0.3" }] },
    ],
  }];
  assertEquals([...readEndpoints(objects, RULES).ipv4], ["10.0.0.1:7", "10.0.0.2:7", "10.0.0.3:7"]);
  for (const including of ["serving", "ready"] as const) {
    assertEquals([...readEndpoints(objects, { port: 7, including }).ipv4], ["10.0.0.1:7"]);
  }
});
