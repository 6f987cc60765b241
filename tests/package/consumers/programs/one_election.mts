// A program with one election, messages, metrics and the parts of kubernetes().
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import {
  AddressInUseError,
  BindError,
  type BroadcastChange,
  type BroadcastPost,
  type BroadcastSender,
  type BroadcastState,
  ClosedError,
  CustomMessageEvent,
  default as Default,
  Democracy,
  DemocracyError,
  type DemocracyErrorCode,
  type Discovery,
  type DiscoveryContext,
  DiscoveryError,
  type DiscoveryUpdate,
  type DropReason,
  type DurationStats,
  type Fencing,
  type LeadContext,
  type LeaderInfo,
  type LifecycleEvents,
  type LifecycleHandler,
  type Logger,
  type MemberInfo,
  type MessageHandler,
  type MintRequest,
  type NodeInfo,
  type Options,
  PermissionError,
  type ResignReason,
  type Stats,
  TypedEvents,
  WorkerError,
} from "@polis/democracy";
import { main } from "@polis/democracy/cli";
import {
  type ApiOptions,
  dnsPeers,
  type DnsPeersOptions,
  type DnsResolver,
  endpointsPeers,
  type Environment,
  type Including,
  kubernetes,
  kubernetesLease,
  type KubernetesLeaseOptions,
  type KubernetesMember,
  type KubernetesOptions,
  kubernetesPeers,
  podAddress,
  type PodIdentity,
  podIdentity,
  type ServicePeersOptions,
} from "@polis/democracy/kubernetes";
import {
  type Attributes,
  instrument,
  type InstrumentOptions,
  PROMETHEUS_CONTENT_TYPE,
  PrometheusText,
} from "@polis/democracy/metrics";

async function until(what: string, condition: () => unknown): Promise<void> {
  for (let tries = 0; !condition(); tries++) {
    assert.ok(tries < 3000, `waited in vain until ${what}`);
    await sleep(10);
  }
}

const logger: Logger = { debug() {}, info() {}, warn() {}, error() {} };
const addresses: string[] = [];
const discovery: Discovery = {
  async *watch({ signal, source }: DiscoveryContext): AsyncIterable<DiscoveryUpdate> {
    addresses.push(source);
    await until("both are bound", () => addresses.length === 2);
    yield { peers: addresses, clusterSize: 2 };
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
  },
};
const fencing: Fencing = { mint: ({ term }: MintRequest) => Promise.resolve(term) };
const stop = new AbortController();
const common: Options = {
  source: "127.0.0.1:0",
  advertise: "127.0.0.1:0",
  peers: discovery,
  voters: undefined,
  clusterSize: 2,
  quorum: "majority",
  cluster: "consumer",
  secret: ["0123456789abcdef", "fedcba9876543210"],
  interval: 100,
  timeout: 2000,
  stallTimeout: 20_000,
  preempt: false,
  channels: ["news"],
  maxPacketSize: 656,
  broadcast: "consumer",
  fencing,
  logger,
  signal: stop.signal,
};
const leader = new Default({ ...common, id: "a", weight: 2, isolation: "worker" });
const voter = new Democracy({ ...common, id: "b", eligible: false, isolation: "none" });
assert.ok(leader instanceof TypedEvents);

const posts: BroadcastPost[] = [];
const channel = new BroadcastChannel("consumer");
channel.onmessage = (event) => posts.push((event as { data: BroadcastPost }).data);
const heard = new Set<keyof LifecycleEvents>();
for (const name of ["added", "removed", "leader", "elected", "resigned", "error"] as const) {
  leader.on(name, () => heard.add(name));
}
const reasons: ResignReason[] = [];
const onResigned: LifecycleHandler<"resigned"> = ({ reason }) => reasons.push(reason);
leader.once("resigned", onResigned);

await Promise.all([leader.ready, voter.ready]);
const lead: LeadContext = await leader.lead((given) => given, { signal: stop.signal });
await until("both know the leader", () => voter.leader() !== null && "b" in leader.nodes());
const known: LeaderInfo | null = voter.leader();
assert.deepEqual([known?.id, known?.source], [leader.id, leader.source]);
assert.ok(leader.isLeader() && leader.remaining() > 0 && leader.token === lead.token);
const self: NodeInfo | undefined = leader.nodes()["a"];
assert.deepEqual([self?.state, self?.self, self?.voter, self?.weight], ["leader", true, true, 2]);

const messages = new Map<string, unknown>();
const take = (name: string): MessageHandler => (data, from: MemberInfo) => messages.set(name, [data, from.id]);
for (const name of ["ciao", "news", "prices"]) voter.on(name, take(name));
EventTarget.prototype.addEventListener.call(voter, "raw", (event) => {
  if (event instanceof CustomMessageEvent) messages.set("raw", [event.detail, event.from.id]);
});
voter.subscribe("prices");
await until("all messages have come", () => {
  for (const name of ["ciao", "raw"]) leader.send(name, new Set([1n]));
  for (const name of ["news", "prices"]) leader.publish(name, new Set([1n]));
  return messages.size === 4;
});
for (const message of messages.values()) assert.deepEqual(message, [new Set([1n]), "a"]);
voter.unsubscribe("prices");
voter.off("ciao", take("ciao"));

const stats: Stats = leader.stats();
const roundTrips: DurationStats = stats.roundTrips;
assert.equal(roundTrips.counts.length, roundTrips.sums.length);
const counted: DropReason[] = ["too-many-members", "bad-version", "bad-seal"];
assert.deepEqual(counted.map((reason) => stats.dropped[reason]), [0, 0, 0]);

const attributes: Attributes = { team: "billing" };
const instrumented: InstrumentOptions = { attributes, meterProvider: undefined };
instrument(leader, instrumented)();
const prometheus = new PrometheusText(leader, attributes);
assert.match(prometheus.render(), /^democracy_\w+\{.*team="billing".*\} 1$/mu);
assert.match(PROMETHEUS_CONTENT_TYPE, /^text\/plain/u);
prometheus.stop();

const taken = new Democracy({ source: leader.source, peers: [], logger, broadcast: false });
await assert.rejects(taken.ready, AddressInUseError);
await taken[Symbol.asyncDispose]();
const errors = [BindError, ClosedError, DiscoveryError, PermissionError, WorkerError].map((Class) => new Class("x"));
const codes: DemocracyErrorCode[] = errors.map((error: DemocracyError) => error.code);
assert.deepEqual(codes, ["bind", "closed", "discovery", "permission", "worker"]);
assert.ok(errors.every((error) => error instanceof DemocracyError));

const resignOnExit: (code: number) => Promise<void> = leader.resign.bind(leader);
const resignOnNull: (error: null) => Promise<void> = leader.resign.bind(leader);
const closeOnNull: (error: null) => Promise<void> = voter.close.bind(voter);
await resignOnExit(0);
await resignOnNull(null);
await closeOnNull(null);
await until("all events have come", () => heard.size === 5);
assert.deepEqual([reasons, heard.has("error")], [["requested"], false]);
await until("the election was posted", () => posts.some(({ type }) => type === "elected"));
const post: (BroadcastChange | BroadcastState) & BroadcastSender = posts.find(({ type }) => type === "elected")!;
assert.deepEqual([post.cluster, post.self, post.id], ["consumer", "a", "a"]);
channel.close();
stop.abort();
await leader.close();

const resolver: DnsResolver = {
  addresses: (_host) => Promise.resolve(["127.0.0.1"]),
  services: () => Promise.resolve([]),
};
assert.deepEqual([await resolver.addresses("app"), await resolver.services("app")], [["127.0.0.1"], []]);
const dns: DnsPeersOptions = { host: "app", port: 1, resolver, refresh: 1000 };
const watching = new AbortController();
for await (const { peers } of dnsPeers(dns).watch({ signal: watching.signal, source: "127.0.0.1:1", logger })) {
  assert.deepEqual(peers, ["127.0.0.1:1"]);
  watching.abort();
}

// None of these calls the API server before it is watched or asked for a token.
const environment: Environment = { POD_NAME: "app-0", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop" };
const api: ApiOptions = { server: "https://127.0.0.1:1", serviceAccount: "." };
const pod: PodIdentity = podIdentity(environment);
const inPod: KubernetesOptions = {
  ...api,
  environment,
  service: "app",
  port: 7,
  discovery: "api",
  clusterSize: 3,
  lease: "app",
  quorum: "majority",
};
const member: KubernetesMember = kubernetes(inPod);
assert.deepEqual([member.id, member.source], [pod.name, podAddress(pod, 7)]);
const joining: Options = member;
assert.equal(joining.secret, undefined);
const including: Including = "ready";
const service: ServicePeersOptions = { ...api, service: "app", namespace: "shop", port: 7, including, retry: 1000 };
for (const each of [kubernetesPeers, endpointsPeers]) assert.equal(typeof each(service).watch, "function");
const lease: KubernetesLeaseOptions = { ...api, name: "app", namespace: "shop", timeLimit: 1000 };
assert.equal(typeof kubernetesLease(lease).mint, "function");

assert.equal(await main(["--version"]), 0);
console.log("done");
