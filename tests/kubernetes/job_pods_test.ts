/** Pods that the Service selects although they lack the election's port. */

import { assertEquals } from "@std/assert";
import { readEndpoints, readSlices } from "../../src/kubernetes/endpoints.ts";
import { jobPodsAmong } from "../../src/kubernetes/job_pods.ts";
import { kubernetesPeers } from "../../src/kubernetes/mod.ts";
import { quiet } from "../../support/harness/members.ts";
import { fleet, TIMEOUT } from "../protocol/witness/fleet.ts";
import { FakeApiServer } from "./fake/api_server.ts";

const RULES = { port: 7, including: "running" };
const ELECTION = [{ name: "http", port: 80 }, { name: "election", port: 7, protocol: "UDP" }];
const MEMBER = "app-6d4cf56db6-x2x4z";
const JOB = "app-migrate-k2x8q";

/** Each group has its ports and the names of its pods. */
function objectsOf(...groups) {
  const podsOf = (names, group) => names.map((name, index) => ({ ip: `10.0.${group}.${index}`, targetRef: { name } }));
  const subsets = groups.map(([ports, ...names], group) => ({ ports, addresses: podsOf(names, group) }));
  const slices = subsets.map(({ ports, addresses }, group) => ({
    metadata: { name: `app-${group}` },
    addressType: "IPv4",
    ports,
    endpoints: addresses.map(({ ip, targetRef }) => ({ addresses: [ip], targetRef })),
  }));
  return { slices, endpoints: [{ subsets }] };
}

Deno.test("only a pod that lacks the port of the others, and is named like a Job's, is taken for one", () => {
  const cronJob = "app-mail-29012345-b7w9c";
  const table = [
    ["a Job and a CronJob", [[ELECTION, MEMBER], [null, JOB, cronJob]], [JOB, cronJob]],
    ["a Job with another port", [[ELECTION, "app-0"], [ELECTION.slice(0, 1), JOB]], [JOB]],
    ["a Job with the port", [[ELECTION, MEMBER, JOB]], []],
    ["no pod has the port", [[ELECTION], [null, MEMBER, JOB]], []],
    ["a Deployment gains the port", [[ELECTION, MEMBER], [null, "app-79b8d5f9c-q5n2m"]], []],
    ["a StatefulSet gains the port", [[ELECTION, "app-2"], [null, "app-0"]], []],
    ["a DaemonSet gains the port", [[ELECTION, "app-x2x4z"], [null, "app-q5n2m"]], []],
    ["a DeploymentConfig gains the port", [[ELECTION, "app-2-x2x4z"], [null, "app-1-q5n2m"]], []],
    ["a second Deployment", [[ELECTION, MEMBER], [null, "worker-79b8d5f9c-q5n2m"]], []],
    ["a name that was cut", [[ELECTION, MEMBER], [null, `${"a".repeat(57)}-q5n2m`]], []],
    ["an address without a pod", [[ELECTION, MEMBER], [null, undefined]], []],
  ];
  for (const [scene, groups, expected] of table) {
    const { slices, endpoints } = objectsOf(...groups);
    for (const found of [readSlices(slices, RULES), readEndpoints(endpoints, RULES)]) {
      assertEquals(jobPodsAmong([...found.ipv4], found).map((pod) => found.names.get(pod)), expected, scene);
    }
  }
});

Deno.test("a Job's pod stays a peer, is not unlisted, and is no voter of a StatefulSet", async () => {
  await using api = await FakeApiServer.start();
  for (const slice of objectsOf([ELECTION, "app-0"], [null, JOB]).slices) {
    api.put(`/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices/${slice.metadata.name}`, slice);
  }
  const [member, job] = ["10.0.0.0:7", "10.0.1.0:7"];
  const first = async (options) => {
    const peers = kubernetesPeers({ service: "app", port: 7, ...api.options, ...options });
    for await (const update of peers.watch({ signal: new AbortController().signal, source: job, logger: quiet })) {
      return update;
    }
  };
  assertEquals(await first(), { peers: [member, job], jobPods: [job], names: { [member]: "app-0", [job]: JOB } });
  assertEquals(await first({ voters: 1 }), { peers: [member, job], voters: [member], clusterSize: 1 });
});

for (const hasWitness of [false, true]) {
  Deno.test(`a Job's pod is named ${hasWitness ? "in no warning with a witness" : "once with fixed voters"}`, async () => {
    await using scene = fleet(hasWitness ? {} : { witness: undefined, clusterSize: 3 });
    const job = "10.0.9.9:7000";
    scene.registry.set(job, true);
    scene.registry.tell({ jobPods: [job], names: { [job]: JOB } });
    scene.start();
    await scene.run(TIMEOUT / 2);
    scene.registry.set("10.0.9.8:7000", true);
    await scene.run(TIMEOUT / 2);
    const warnings = scene.warnings.filter((text) => text.includes(`${JOB} at ${job} lacks the election's port`));
    assertEquals(warnings.length, hasWitness ? 0 : 1);
  });
}
