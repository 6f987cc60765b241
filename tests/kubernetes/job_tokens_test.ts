import { assertEquals, assertRejects } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { QUICK, STEADY } from "../../support/harness/members.ts";
import { PermissionError } from "../../src/base/errors.ts";
import { runOnce } from "../../src/jobs/mod.ts";
import { FORMER, TOKEN } from "../../src/kubernetes/labels.ts";
import { leaseNameOf } from "../../src/kubernetes/lease.ts";
import { kubernetes, kubernetesLease, kubernetesStore } from "../../src/kubernetes/mod.ts";
import { annotationOf } from "../../src/kubernetes/annotated_lease.ts";
import { FakeApiServer, statusOf } from "./fake/api_server.ts";
import { objectsOf, workloadOf } from "./manifest_objects.ts";

const LEASES = "/apis/coordination.k8s.io/v1/namespaces/shop/leases";
const OWN = leaseNameOf("app", "job:a");
const { signal } = new AbortController();

/** Refuses all Leases but these, as a Role does. */
function allow(api: FakeApiServer, names: readonly string[]): void {
  api.fault = ({ path }) =>
    names.some((name) => path === `${LEASES}/${name}`) ? undefined : { status: 403, body: statusOf(403, "Forbidden") };
}

/** Mints as a member that remembers no token. */
function mint(api: FakeApiServer, term: number, election = "job:a"): Promise<number> {
  return kubernetesLease({ name: "app", environment: {}, ...api.options }).mint({
    id: "app-0",
    term,
    election,
    signal,
  });
}

for (const values of [{ lease: true }, { lease: "tokens" }, { lease: true, witness: { name: "voters" } }]) {
  Deno.test(`the Role and variables of ${JSON.stringify(values)} let a member run a job`, async () => {
    await using api = await FakeApiServer.start();
    const objects = await objectsOf({ ...values, discovery: "dns" });
    allow(api, objects.Role.rules.flatMap(({ resourceNames }) => resourceNames));
    const [{ env }] = workloadOf(objects).spec.template.spec.containers;
    const variables = Object.fromEntries(env.map(({ name, value }) => [name, value]));
    const environment = { ...variables, POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop" };
    const access = { server: api.options.server, serviceAccount: api.folder, environment };
    const [source] = await freeAddresses(1);
    const failed = Promise.withResolvers();
    await using democracy = new Democracy({
      // With a witness, a member listens for one timeout before it founds a cluster.
      ...values.witness ? QUICK : STEADY,
      cluster: "app",
      source,
      peers: [],
      witness: values.witness && kubernetes(access).witness,
      fencing: kubernetesLease({ name: environment.DEMOCRACY_LEASE, ...access }),
      logger: {
        debug() {},
        info() {},
        warn: (text) => /forbid/iu.test(text) && failed.reject(new Error(text)),
        error() {},
      },
    });
    let runs = 0;
    const options = values.witness ? {} : { store: kubernetesStore(access) };
    await Promise.race([runOnce(democracy, "a", () => runs++, options), failed.promise]);
    assertEquals(runs, 1);
  });
}

Deno.test("each job has its own rising tokens on the jobs' Lease, and stays there when the Role grows", async () => {
  await using api = await FakeApiServer.start();
  allow(api, ["app.jobs"]);
  assertEquals([await mint(api, 5000), await mint(api, 1000, "job:b"), await mint(api, 1000)], [5000, 1000, 5001]);
  allow(api, ["app.jobs", OWN]);
  assertEquals([await mint(api, 1000), api.get(`${LEASES}/${OWN}`)], [5002, undefined]);
});

Deno.test("an election that is named like a job goes on with its own Lease if the Role allows that", async () => {
  await using api = await FakeApiServer.start();
  api.put(`${LEASES}/${OWN}`, { metadata: { name: OWN, annotations: { [TOKEN]: "5000" } } });
  allow(api, [OWN]);
  assertEquals(await mint(api, 1000), 5001);
  allow(api, [OWN, "app.jobs"]);
  assertEquals([await mint(api, 1001), api.get(`${LEASES}/app.jobs`)], [5002, undefined]);
});

Deno.test("a job that has a token on both Leases mints above the higher", async () => {
  for (const annotation of [TOKEN, FORMER.token]) {
    await using api = await FakeApiServer.start();
    allow(api, ["app.jobs"]);
    assertEquals(await mint(api, 1000), 1000);
    api.put(`${LEASES}/${OWN}`, { metadata: { name: OWN, annotations: { [annotation]: "5000" } } });
    allow(api, ["app.jobs", OWN]);
    assertEquals([await mint(api, 1001), await mint(api, 1002)], [5001, 5002]);
  }
});

Deno.test("a job's mint gives up after a conflict with a later term, and goes on after an earlier one", async () => {
  await using api = await FakeApiServer.start();
  allow(api, ["app.jobs"]);
  const interfere = (text: string): void => {
    api.before = ({ method }) => {
      if (method !== "PUT") return;
      api.before = () => {};
      const annotations = { [annotationOf(`tokens/${OWN}`)]: text };
      api.put(`${LEASES}/app.jobs`, { metadata: { name: "app.jobs", annotations } });
    };
  };
  interfere("2000 900");
  assertEquals(await mint(api, 1000), 2001);
  interfere("3000 3000");
  await assertRejects(() => mint(api, 2500), Error, "term 3000");
});

Deno.test("a Role without the jobs' Lease gets the rule to add", async () => {
  await using api = await FakeApiServer.start();
  allow(api, ["app"]);
  await assertRejects(() => mint(api, 1000), PermissionError, 'resourceNames: ["app.jobs"]');
});
