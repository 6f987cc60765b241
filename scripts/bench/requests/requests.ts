/**
 * What `@polis/democracy/http` loses in a deploy, and what it costs.
 *
 * @module
 */

import { Interruption } from "../../../support/harness/interruption.ts";
import { reasonAgainst } from "../../../support/harness/netns/ability.ts";
import { Network } from "../../../support/harness/netns/network.ts";
import { greatest, median } from "../../../support/harness/statistics.ts";
import type { Effort } from "../effort.ts";
import { bounded, type Figure, type Section, zero } from "../figure.ts";
import { once, wantProgram } from "../peers/installs.ts";
import { memoryOf } from "../peers/usage.ts";
import { UnavailableError } from "../unavailable.ts";
import { deploy } from "./deploy.ts";
import { FORMS, installShop, type Replica, type Settings, Shop } from "./shop.ts";
import { type Served, wantWrk, wrk } from "./wrk.ts";

const MIB = 2 ** 20;
/** The ms by which the route follows a deploy. */
const LAG = 1000;
/** The percentage of a bare handler's rate that a leader or an owner must reach. */
const MIN_SHARE = 80;
const SHARDS = 64;
/** The MiB by which a later collection of garbage may raise the peak. */
const TOLERATED_GROWTH = 50;
/** The state in `/proc/net/tcp`. */
const TIME_WAIT = "06";

const everyForm = once(async (): Promise<Settings[]> => {
  if (Deno.build.os !== "linux") throw new UnavailableError("it needs Linux");
  await wantProgram("node");
  const folder = await installShop();
  return FORMS.map((form) => ({ form, folder }));
});

function reported(what: string, unit: string, values: readonly number[], note?: string): Figure {
  return bounded({ what, unit, values, note }, {});
}

async function* deploys(count: number, millicores?: number): AsyncGenerator<Figure> {
  const forms = await everyForm();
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
  for (const settings of await everyForm()) {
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

/** Loads two replicas in turns of a second, so that other load on the machine hits both alike. */
async function inTurns(
  settings: Settings,
  replicas: readonly [Replica, Replica],
  { pairs, connections }: { readonly pairs: number; readonly connections?: number },
): Promise<[Served[], Served[]]> {
  const results: [Served[], Served[]] = [[], []];
  for (const replica of replicas) await wrk(settings, replica, { ms: 2000 });
  for (let pair = 0; pair < pairs; pair++) {
    for (const side of pair % 2 === 0 ? [0, 1] : [1, 0]) {
      const served = await wrk(settings, replicas[side]!, { ms: 1000, connections });
      if (served.failed > 0) throw new Error(`${served.failed} requests have failed: ${replicas[side]!.stderr}`);
      results[side]!.push(served);
    }
  }
  return results;
}

/** Express would hide the wrapper's cost behind its own. */
async function formsForLoad(): Promise<Settings[]> {
  await wantWrk();
  return (await everyForm()).filter(({ form }) => form !== "Express");
}

async function* rates(effort: Effort, shardCount?: number): AsyncGenerator<Figure> {
  for (const settings of await formsForLoad()) {
    await using bareShop = new Shop({ ...settings, isBare: true });
    await using shop = new Shop({ ...settings, shardCount });
    const pairs = effort.samples(21, 7);
    const [bare, wrapped] = await inTurns(settings, [await bareShop.add(), await shop.add()], { pairs });
    for (const [name, turns] of Object.entries({ bare, wrapped })) {
      const note = `the server uses ${median(turns.map(({ cpu }) => cpu / 10)).toFixed()} % of a core`;
      yield reported(`${settings.form}: ${name}`, "/s", turns.map(({ rate }) => rate), note);
      yield reported(`${settings.form}: ${name}, CPU`, "µs", turns.map(({ cpu, rate }) => 1000 * cpu / rate));
    }
    const values = wrapped.map(({ rate }, pair) => 100 * rate / bare[pair]!.rate);
    const met = median(values) >= MIN_SHARE;
    yield { what: `${settings.form}: wrapped of bare`, unit: "%", values, target: `median >= ${MIN_SHARE} %`, met };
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

async function* hops(effort: Effort): AsyncGenerator<Figure> {
  const lack = await reasonAgainst();
  if (lack !== undefined) throw new UnavailableError(lack);
  for (const form of await formsForLoad()) {
    await using stack = new AsyncDisposableStack();
    const network = stack.adopt(await Network.make({ shop: [1] }), (network) => network.remove());
    // By default, Linux reuses a port in TIME_WAIT on loopback, but not between machines.
    await network.run("shop", "sysctl", "net.ipv4.tcp_tw_reuse=0");
    const settings = { ...form, enter: network.enter("shop") };
    const shop = stack.use(new Shop(settings));
    const leader = await shop.add();
    const follower = await shop.add();
    const turns = { pairs: effort.samples(3), connections: 1 };
    const [direct, passed] = await inTurns(settings, [leader, follower], turns);
    yield reported(
      `${settings.form}: a hop adds`,
      "ms",
      passed.map(({ latency }, at) => latency - direct[at]!.latency),
    );
    const { rate, failed, cpu } = await wrk(settings, follower, { ms: effort.ms(65_000, 10_000) });
    yield reported(`${settings.form}: through a follower`, "/s", [rate], describeTimeWait(leader));
    yield reported(`${settings.form}: the follower's CPU`, "ms", [cpu / rate]);
    yield zero(`${settings.form}: failed`, "requests", [failed]);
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
    about: "requests a second on the leader, beside a bare JSON handler",
    run: (effort) => rates(effort),
  },
  {
    name: "owner-rate",
    about: `requests a second on the owner of ${SHARDS} shards, beside a bare JSON handler`,
    run: (effort) => rates(effort, SHARDS),
  },
  { name: "hops", about: "requests through a follower, for longer than a port stays in TIME_WAIT", run: hops },
];
