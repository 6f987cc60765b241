/**
 * Loss and partitions.
 *
 * @module
 */

import type { Cluster } from "../../../tests/support/harness/cluster.ts";
import { sleep } from "../../../tests/support/harness/waiting.ts";
import { bounded, digits, type Figure, type Section, unjudged, zero } from "../figure.ts";
import { deafening, losing, parting, type Passes, Relay } from "../../../tests/support/harness/relay.ts";
import {
  countHappenings,
  DEFAULT_TIMING,
  displace,
  QUICK_TIMING,
  type Timing,
  withProcesses,
} from "../../../tests/support/harness/stand.ts";

const LOSS_TIMING: Timing = { interval: 100, timeout: 500 };

async function withRelay<Result>(
  settings: Timing & { readonly count: number; readonly sampleEvery?: number },
  use: (cluster: Cluster, relay: Relay) => Promise<Result>,
): Promise<Result> {
  const relay = new Relay();
  try {
    return await withProcesses({ ...settings, relay: (bound) => relay.open(bound) }, async (cluster) => {
      await cluster.joinAll();
      await cluster.settled();
      return await use(cluster, relay);
    });
  } finally {
    await relay.close();
  }
}

interface Cut {
  readonly what: string;
  network(leader: number): Passes;
}

const CUTS: Cut[] = [
  {
    what: "leader and one other cut off from three",
    network: (leader) => parting(new Set([leader, (leader + 1) % 5])),
  },
  { what: "leader can send but not receive", network: (leader) => deafening(leader) },
];

async function* partitions({ what, network }: Cut, timing: Timing, times: number): AsyncGenerator<Figure> {
  const doubled: number[] = [];
  const failovers: number[] = [];
  await withRelay({ ...timing, count: 5 }, async (cluster, relay) => {
    for (let time = 0; time < times; time++) {
      const { record, failover } = await displace(cluster, async (leader) => {
        relay.passes = network(cluster.members.indexOf(leader));
        const at = cluster.clock.now();
        await sleep(3 * timing.timeout);
        return at;
      });
      doubled.push(record.contradiction.ms);
      failovers.push(failover);
      relay.passes = () => true;
      await cluster.settled();
    }
  });
  yield zero(`${what}, ${timing.interval}/${timing.timeout}: two leaders at once`, "ms", doubled);
  yield bounded({ what: "  cut to new leader", unit: "ms", values: failovers }, {});
}

/** Measures partitions that isolate the leader. */
export const PARTITION: Section = {
  name: "partition",
  about: "5 processes behind a relay that cuts the leader off for 3 x timeout",
  async *run(effort): AsyncGenerator<Figure> {
    for (const cut of CUTS) {
      const runs = [[DEFAULT_TIMING, effort.samples(5, 1)], [QUICK_TIMING, effort.samples(10, 2)]] as const;
      for (const [timing, times] of effort.variants(runs)) yield* partitions(cut, timing, times);
    }
  },
};

async function* lossy(timing: Timing, share: number, seconds: number, isTarget: boolean): AsyncGenerator<Figure> {
  const { record, real } = await withRelay({ ...timing, count: 5, sampleEvery: 2 }, async (cluster, relay) => {
    await cluster.watch();
    relay.passes = losing(share);
    relay.passed = relay.lost = 0;
    await sleep(seconds * 1000);
    const real = relay.lost / (relay.lost + relay.passed);
    const record = await cluster.record();
    relay.passes = () => true;
    return { record, real };
  });
  const note = `${digits(real * 100)} % of the datagrams were lost`;
  const led = record.beliefs.reduce((total, { from, to }) => total + to - from, 0);
  const percent = Math.round(share * 100);
  const figures = [
    zero(`${percent} % loss for ${seconds} s: removals, all members`, "", [countHappenings(record, "removed")], note),
    zero(`${percent} % loss for ${seconds} s: leader changes`, "", [countHappenings(record, "elected")], note),
  ];
  yield* isTarget ? figures : figures.map(unjudged);
  yield bounded({ what: "  time with a leader", unit: "%", values: [Math.min(100, led / seconds / 10)] }, {});
  yield zero("  two leaders at once", "ms", [record.contradiction.ms]);
}

/** Measures the effect of random packet loss. */
export const LOSS: Section = {
  name: "loss",
  about: "5 processes, 100/500, behind a relay that loses datagrams",
  async *run(effort): AsyncGenerator<Figure> {
    const seconds = effort.ms(60_000, 10_000) / 1000;
    for (const [share, isTarget] of effort.variants([[0.2, true], [0.4, false]] as const)) {
      yield* lossy(effort.timing(LOSS_TIMING), share, seconds, isTarget);
    }
  },
};
