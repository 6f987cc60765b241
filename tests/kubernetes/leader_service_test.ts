import { assert, assertEquals, assertMatch, assertRejects, assertStringIncludes, assertThrows } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { exec } from "../../src/cli/commands/exec.ts";
import { readClusterOptions } from "../../src/cli/witness/cluster_options.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { TOKEN } from "../../src/kubernetes/labels.ts";
import { kubernetes } from "../../src/kubernetes/mod.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { until } from "../../support/harness/waiting.ts";
import { hiddenOptionsOf } from "../../src/options/hidden_options.ts";
import { FakeApiServer, statusOf } from "./fake/api_server.ts";
import { SERVICE, SLICE, SteppedRoute } from "./stepped_route.ts";
import { QUICK, quiet, STEADY } from "../../support/harness/members.ts";

const POD = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SERVICE: "app" };
const OTHER = { name: "app-1", ip: "10.0.0.8" };
const HTTP = { name: "http", protocol: "TCP", port: 80, targetPort: 8080 };

function putService(api: FakeApiServer, spec = {}) {
  return api.put(SERVICE, { metadata: { name: "leader" }, spec: { ports: [HTTP], ipFamilies: ["IPv4"], ...spec } });
}

async function apiWithService(spec = {}): Promise<FakeApiServer> {
  const api = await FakeApiServer.start();
  putService(api, spec);
  return api;
}

const podsIn = (api: FakeApiServer) => api.get(SLICE)?.endpoints?.map(({ targetRef }) => targetRef.name);
const writesTo = (api: FakeApiServer) => api.requests("write").filter(({ path }) => path === SLICE);

Deno.test("a leader creates the slice with its pod and the Service's ports, and then writes nothing", async () => {
  const dns = { name: "dns", protocol: "UDP", port: 53, appProtocol: "dns" };
  await using api = await apiWithService({ ports: [HTTP, dns], ipFamilies: ["IPv6"] });
  using pod = new SteppedRoute(api.options, { ip: "fd00::7", uid: "1234", node: "node1" });
  pod.route.review();
  assertEquals(pod.timers.size, 0, "a follower should have nothing to do");
  await pod.lead(5);
  const { metadata, addressType, endpoints, ports } = api.get(SLICE)!;
  assertEquals(addressType, "IPv6");
  assertEquals(endpoints, [{
    addresses: ["fd00::7"],
    conditions: { ready: true },
    targetRef: { kind: "Pod", namespace: "shop", name: "app-0", uid: "1234" },
    nodeName: "node1",
  }]);
  assertEquals(ports, [{ name: "http", protocol: "TCP", port: 8080 }, dns]);
  assertEquals([metadata.labels["kubernetes.io/service-name"], metadata.annotations[TOKEN]], ["leader", "5"]);
  const owner = { apiVersion: "v1", kind: "Service", name: "leader", uid: api.get(SERVICE)!.metadata.uid };
  assertEquals(metadata.ownerReferences, [owner]);
  assertEquals([await pod.check(), await pod.check()], [10_000, 10_000]);
  assertEquals(api.seen.map(({ method }) => method).join(" "), "GET GET PATCH PUT GET GET GET GET");
  assertEquals(pod.lines, []);
});

Deno.test("a leader mends a missing slice, another pod in it, new ports and a new Service", async () => {
  await using api = await apiWithService();
  using pod = new SteppedRoute(api.options);
  using rival = new SteppedRoute(api.options, OTHER);
  await pod.lead(1);
  api.delete(SLICE);
  await pod.check();
  assertEquals(podsIn(api), ["app-0"]);
  // Tokens can begin anew, so a higher one in the slice proves nothing.
  for (const token of [100, 101]) {
    await rival.lead(token);
    await pod.check();
    assertEquals(podsIn(api), ["app-0"]);
  }
  assertEquals(pod.lines.length, 1);
  assertMatch(pod.lines[0]!, /^warn configuration .* "app-1" while this member led/u);
  api.delete(SERVICE);
  const { uid } = putService(api, { ports: [{ port: 81 }] }).metadata;
  await pod.check();
  assertEquals(api.get(SLICE)!.ports, [{ name: "", protocol: "TCP", port: 81 }]);
  assertEquals(api.get(SLICE)!.metadata.ownerReferences.map((owner) => owner.uid), [uid]);
});

Deno.test("a leader whose lease ends during its read writes nothing", async () => {
  await using api = await apiWithService();
  using pod = new SteppedRoute(api.options);
  api.before = ({ path }) => path === SLICE && (pod.token = null);
  await pod.lead(1);
  assertEquals(writesTo(api), []);
  api.before = () => {};
  using next = new SteppedRoute(api.options, OTHER);
  await next.lead(2);
  api.before = ({ path }) => path === SLICE && (pod.token = null);
  await pod.lead(1);
  assertEquals(podsIn(api), ["app-1"]);
});

Deno.test("a deposed leader's late write is refused, even if the slice already named its successor", async () => {
  await using api = await apiWithService();
  using pod = new SteppedRoute(api.options);
  using deposed = new SteppedRoute(api.options, OTHER);
  await pod.lead(1);
  api.fault = ({ method }) => method === "PUT" ? { status: 504 } : undefined;
  await deposed.lead(2);
  const { body } = writesTo(api).at(-1)!;
  api.fault = () => undefined;
  await pod.lead(3);
  const late = { method: "PUT", path: SLICE, body, signal: new AbortController().signal };
  await assertRejects(() => deposed.client.request(late), Error, "Conflict");
});

Deno.test("a leader repeats a write at once after a conflict, but not for ever", async () => {
  await using api = await apiWithService();
  using pod = new SteppedRoute(api.options);
  let conflicts = 1;
  api.before = ({ method }) => method === "PUT" && conflicts-- > 0 && api.put(SLICE, api.get(SLICE)!);
  await pod.lead(1);
  assertEquals([podsIn(api), pod.lines], [["app-0"], []]);
  conflicts = 100;
  await pod.lead(2);
  assertEquals(conflicts, 97);
});

Deno.test("what only a person can mend is one error, and nothing of another's is written", async (t) => {
  const controller = { "endpointslice.kubernetes.io/managed-by": "endpointslicemirroring-controller.k8s.io" };
  const ours = { "endpointslice.kubernetes.io/managed-by": "democracy.polis" };
  const putSlice = (api, labels, addressType = "IPv4") => api.put(SLICE, { metadata: { labels }, addressType });
  const faults = {
    "does not exist": (api) => api.delete(SERVICE),
    "has a selector": (api) => putService(api, { selector: { app: "app" } }),
    "ExternalName": (api) => putService(api, { type: "ExternalName" }),
    "has no IPv4 address": (api) => putService(api, { ipFamilies: ["IPv6"] }),
    'managed by "endpointslicemirroring': (api) => putSlice(api, controller),
    "managed by someone else": (api) => putSlice(api, {}),
    "is not for IPv4": (api) => putSlice(api, ours, "IPv6"),
    'grant "get"': (api) => api.fault = () => ({ status: 403, body: statusOf(403, "Forbidden") }),
  };
  for (const [text, cause] of Object.entries(faults)) {
    await t.step(text, async () => {
      await using api = await apiWithService();
      using pod = new SteppedRoute(api.options);
      cause(api);
      await pod.lead(1);
      for (let round = 0; round < 4; round++) await pod.check();
      assertEquals([writesTo(api), pod.lines.length], [[], 1]);
      assertMatch(pod.lines[0]!, /^error leader-service-failed /u);
      assertStringIncludes(pod.lines[0]!, text);
      api.fault = () => undefined;
      api.delete(SLICE);
      putService(api);
      await pod.check();
      assertEquals(podsIn(api), ["app-0"]);
      assertMatch(pod.lines[1]!, /^info leader-service-recovered /u);
    });
  }
});

Deno.test("a named targetPort costs only its own port, and a new selector takes the leader out of its slice", async () => {
  await using api = await apiWithService({ ports: [HTTP, { name: "admin", port: 90, targetPort: "admin" }] });
  using pod = new SteppedRoute(api.options);
  await pod.lead(1);
  assertEquals([podsIn(api), api.get(SLICE)!.ports.map(({ name }) => name)], [["app-0"], ["http"]]);
  assertMatch(pod.lines.join(), /^error .* port 90 has the name "admin"/u);
  putService(api, { selector: { app: "app" } });
  await pod.check();
  assertEquals(podsIn(api), []);
});

Deno.test("failures are repeated ever more slowly, no sooner than the server asks, and logged once", async () => {
  await using api = await apiWithService();
  using pod = new SteppedRoute(api.options);
  api.fault = () => ({ status: 500 });
  const waits = [await pod.lead(1)];
  while (waits.length < 7) waits.push(await pod.check());
  assertEquals(waits, [250, 500, 1000, 2000, 4000, 5000, 5000]);
  api.fault = () => ({ status: 429, retryAfter: 20 });
  assertEquals(await pod.check(), 20_000);
  assertEquals(pod.lines.length, 1);
  assertMatch(pod.lines[0]!, /^warn leader-service-failed /u);
});

Deno.test("a former leader leaves the slice only if no successor appears", async () => {
  await using api = await apiWithService();
  using pod = new SteppedRoute(api.options);
  await pod.lead(1);
  await pod.lead(null);
  pod.knowsLeader = true;
  pod.wake();
  await pod.lead(2);
  assertEquals(writesTo(api).map(({ body }) => body.endpoints?.length), [undefined, 1, 1]);
  pod.knowsLeader = false;
  assertEquals(await pod.lead(null), 1000);
  pod.wake();
  await api.until(() => podsIn(api).length === 0);
  assertEquals(pod.timers.size, 0);
});

async function memberAt(api: FakeApiServer, variables: Record<string, string>, options = {}): Promise<Democracy> {
  const [source] = await freeAddresses(1);
  const { server, serviceAccount } = api.options;
  const environment = { ...POD, DEMOCRACY_LEADER_SERVICE: "leader", ...variables };
  const pod = kubernetes({ server, serviceAccount, environment });
  return new Democracy({ ...pod, ...QUICK, source, peers: [], isolation: "none", logger: quiet, ...options });
}

Deno.test("the Service follows the lead among fixed voters", async () => {
  await using api = await apiWithService();
  const peers = await freeAddresses(2);
  const join = (index: number) =>
    memberAt(api, { CLUSTER_SIZE: "2", POD_NAME: `app-${index}` }, { ...STEADY, source: peers[index], peers });
  await using first = await join(0);
  await using second = await join(1);
  const isRouted = (member: Democracy) => member.isLeader() && podsIn(api)?.join() === member.id;
  await api.until(() => [first, second].some(isRouted));
  const [leader, follower] = first.isLeader() ? [first, second] : [second, first];
  await leader.update({ eligible: false });
  await api.until(() => isRouted(follower));
  assertEquals(api.get(SLICE)!.metadata.annotations[TOKEN], String(follower.token));
});

Deno.test("the last member leaves the slice as it closes, but waits for no answer", async () => {
  await using api = await apiWithService();
  // After a failure, the log shows when the member has the answer to its write.
  let [failures, isRouted] = [1, false];
  api.fault = ({ path }) => path === SERVICE && failures-- > 0 ? { status: 500 } : undefined;
  const logger = { ...quiet, info: (_, { event }) => isRouted ||= event === "leader-service-recovered" };
  await using member = await memberAt(api, { DEMOCRACY_WITNESS: "kubernetes" }, { logger, patience: 10_000 });
  const token = await member.lead(({ token }) => token);
  await api.until(() => isRouted);
  assertEquals([podsIn(api), member.token], [["app-0"], token]);
  api.fault = ({ path }) => path === SLICE ? "hang" : undefined;
  // This work keeps the member open until its last write has arrived.
  const working = Promise.withResolvers<void>();
  member.lead(() => (working.resolve(), api.until(() => api.hanging === 1))).catch(() => {});
  await working.promise;
  await member.close();
  assertEquals(writesTo(api).at(-1)!.body.endpoints, []);
  // The client itself gives up only after 10 s.
  await until("the request is withdrawn", () => api.hanging === 0, 5000);
});

Deno.test("a bad name for the leader's Service is refused", () => {
  const inPod = (leaderService, more = {}) =>
    kubernetes({ environment: POD, server: "https://127.0.0.1:1", witness: true, leaderService, ...more });
  for (const name of ["", "Leader", "a.b", "../pods", "a".repeat(64), true]) {
    assertThrows(() => inPod(name), TypeError, "must be the name of a Service");
  }
  assertThrows(() => inPod("app"), TypeError, "another Service than the members'");
  assertThrows(() => inPod("old", { formerLock: "endpoints/shop/old" }), TypeError, "name of the former lock");
  for (const formerLock of ["lease/old", "endpoints/other/old"]) {
    assert(hiddenOptionsOf(inPod("old", { formerLock })).observeLead);
  }
  assertEquals(
    hiddenOptionsOf(inPod(false, { environment: { ...POD, DEMOCRACY_LEADER_SERVICE: "leader" } })).observeLead,
    undefined,
  );
});

Deno.test("--leader-service reaches the member, in a pod and for the default election only", async () => {
  const environment = { ...POD, KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: "1" };
  const values = { service: "app", witness: true, leaderService: "leader" };
  assert(hiddenOptionsOf((await readClusterOptions(values, environment)).options).observeLead);
  const inherited = { ...environment, DEMOCRACY_LEADER_SERVICE: "leader" };
  assertEquals(
    hiddenOptionsOf((await readClusterOptions({ ...values, leaderService: "" }, inherited)).options).observeLead,
    undefined,
  );
  await assertRejects(() => readClusterOptions({ leaderService: "leader" }, environment), UsageError, "needs a pod");
  const refusal = Deno.build.os === "windows" ? "Windows" : "with --election";
  await assertRejects(() => exec(["true"], { leaderService: "leader", election: "db" }, {}), UsageError, refusal);
});
