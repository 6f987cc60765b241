/**
 * What `@polis/democracy/http` loses in a deploy, and what it costs.
 *
 * @module
 */

import { Interruption } from "../../../support/harness/interruption.ts";
import { reasonAgainst } from "../../../support/harness/netns/ability.ts";
import { Network } from "../../../support/harness/netns/network.ts";
import { greatest } from "../../../support/harness/statistics.ts";
import type { Effort } from "../effort.ts";
import { bounded, type Figure, reported, type Section, zero } from "../figure.ts";
import { memoryOf } from "../peers/usage.ts";
import { UnavailableError } from "../unavailable.ts";
import { hopCosts, rates } from "./costs.ts";
import { deploy } from "./deploy.ts";
import { formsForLoad, installForms } from "./forms.ts";
import { CLOSING_UPLOAD, SMALL_GET } from "./loads.ts";
import { FORMS, type Replica, SHARDS, Shop } from "./shop.ts";
import { inTurns, wrk } from "./wrk.ts";

const MIB = 2 ** 20;
/** The ms by which the route follows a deploy. */
const LAG = 1000;
/** The MiB by which a later collection of garbage may raise the peak. */
const TOLERATED_GROWTH = 50;
/** The state in `/proc/net/tcp`. */
const TIME_WAIT = "06";

async function* deploys(count: number, millicores?: number): AsyncGenerator<Figure> {
  const forms = await installForms(FORMS);
  using interruption = new Interruption();
  const plan = { deploys: count, lag: LAG, signal: interruption.signal };
  const runs = forms.map((settings) => deploy({ ...settings, millicores }, plan));
  await Promise.allSettled(runs);
  if (interruption.exitCode !== undefined) Deno.exit(interruption.exitCode);
  for (const [index, { form }] of forms.entries()) {
    const { times, failures, doubled, overlapping, moves, log } = await runs[index]!;
    const title = millicores === undefined ? form : `${form}, ${millicores}m`;
    if (failures.length + doubled + overlapping > 0) console.log(log);
    yield reported(`${title}: a request`, "ms", times, `longest ${greatest(times).toFixed()}, ${moves} new leads`);
    yield { ...zero(`${title}: failed`, "requests", [failures.length]), note: [...new Set(failures)].join("; ") };
    yield zero(`${title}: doubled`, "requests", [doubled]);
    yield zero(`${title}: overlapping`, "requests", [overlapping]);
  }
}

async function* uploads(effort: Effort): AsyncGenerator<Figure> {
  for (const settings of await installForms(FORMS)) {
    await using shop = new Shop(settings);
    await shop.add();
    const follower = await shop.add();
    let most: number | undefined;
    yield reported(`${settings.form}: peak before`, "MiB", [memoryOf(follower.pid, "VmHWM")]);
    for (const size of [effort.size(100), effort.size(1024)]) {
      const body = ReadableStream.from(Array(size).fill(new Uint8Array(MIB)));
      const answer = await (await fetch(`http://${follower.address}`, { method: "POST", body })).text();
      if (answer !== JSON.stringify({ bytes: size * MIB })) throw new Error(`An upload has failed: ${answer}`);
      const peak = memoryOf(follower.pid, "VmHWM");
      yield bounded({ what: `${settings.form}: peak with ${size} MiB`, unit: "MiB", values: [peak] }, { most });
      most = Math.ceil(peak) + TOLERATED_GROWTH;
    }
  }
}

/** Says on which side the connections to the leader lie in TIME_WAIT. */
function describeTimeWait({ pid, address }: Replica): string {
  const port = Number(address.split(":")[1]);
  const rows = Deno.readTextFileSync(`/proc/${pid}/net/tcp`).split("\n").map((row) => row.trim().split(/ +/u));
  const [leader, follower] = [1, 2].map((column) =>
    rows.filter((row) => row[3] === TIME_WAIT && parseInt(row[column]!.slice(-4), 16) === port).length
  );
  return `in TIME_WAIT: ${leader} on the leader, ${follower} on the follower`;
}

/** Limits the ports of "shop" as between machines, and keeps "clients" from running out of their own. */
async function limitPorts(network: Network): Promise<void> {
  // By default, Linux reuses a port in TIME_WAIT on loopback, but not between machines.
  await network.run("shop", "sysctl", "net.ipv4.tcp_tw_reuse=0");
  // Linux skips TIME_WAIT once this table is full, which would hide a lack of ports.
  await network.run("shop", "sysctl", "net.ipv4.tcp_max_tw_buckets=262144");
  await network.run("clients", "sysctl", "net.ipv4.tcp_max_tw_buckets=0");
}

async function* hops(effort: Effort): AsyncGenerator<Figure> {
  const lack = await reasonAgainst();
  if (lack !== undefined) throw new UnavailableError(lack);
  for (const settings of await formsForLoad(["Node", "Deno"])) {
    // Each load has its own network, so that it meets no ports in TIME_WAIT from the load before.
    for (const load of [SMALL_GET, CLOSING_UPLOAD]) {
      await using stack = new AsyncDisposableStack();
      const network = stack.adopt(await Network.make({ shop: [1], clients: [2] }), (network) => network.remove());
      await limitPorts(network);
      const client = { folder: settings.folder, enter: network.enter("clients") };
      const shop = stack.use(new Shop({ ...settings, host: Network.ip(1), enter: network.enter("shop") }));
      const [leader, follower] = [await shop.add(), await shop.add()];
      const title = `${settings.form}, ${load.name}`;
      if (load === SMALL_GET) {
        const turns = { ms: effort.ms(1000), warmUp: effort.ms(2000), rounds: effort.samples(3) };
        await inTurns(client, [leader, follower], load, { ...turns, rounds: 0 });
        const [direct, passed] = await inTurns(client, [leader, follower], { ...load, connections: 1 }, {
          ...turns,
          warmUp: 0,
        });
        yield reported(`${title}: a hop adds`, "ms", passed.map(({ latency }, at) => latency - direct[at]!.latency));
      }
      const { rate, failed, example, cost } = await wrk(client, follower, load, effort.ms(65_000, 10_000));
      yield reported(`${title}: through a follower`, "/s", [rate], describeTimeWait(leader));
      yield reported(`${title}: the follower's CPU`, "ms", [cost / 1000]);
      yield { ...zero(`${title}: failed`, "requests", [failed]), note: example };
    }
  }
}

/** The sections on requests for the leader or an owner. */
export const REQUESTS: readonly Section[] = [
  {
    name: "deploys",
    about: "rolling deploys of three replicas, under requests for the leader",
    run: (effort) => deploys(effort.samples(20, 3)),
  },
  {
    name: "limited-deploys",
    about: "rolling deploys of three replicas with 100 millicores each",
    run: (effort) => deploys(effort.samples(3, 1), 100),
  },
  { name: "uploads", about: "the memory of a follower that passes on an upload", run: uploads },
  {
    name: "leader-rate",
    about: "the rate and CPU of GETs and POSTs on the leader, beside a bare JSON handler",
    run: (effort) => rates(effort, false),
  },
  {
    name: "owner-rate",
    about: `the rate and CPU of GETs and POSTs on the owner of ${SHARDS} shards, beside a bare JSON handler`,
    run: (effort) => rates(effort, true),
  },
  { name: "hop-cost", about: "a follower's CPU for a request, beside a proxy with keep-alive", run: hopCosts },
  { name: "hops", about: "requests through a follower, for longer than a port stays in TIME_WAIT", run: hops },
];
