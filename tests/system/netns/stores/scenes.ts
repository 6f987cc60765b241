/**
 * Faults of members, networks and stores. `Site.play` checks after each that no two members led at once.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { mustRun } from "../../../../support/base/process.ts";
import { demotePostgres, DURABLE_REDIS, missingServer } from "../../../../support/harness/servers.ts";
import { sleep } from "../../../../support/harness/waiting.ts";
import { reasonAgainst } from "../../../../support/harness/netns/ability.ts";
import { isolated, parted } from "../../../../support/harness/netns/faults.ts";
import { APPLICATION, type Instance, LASTING, PLACES, Site, STORE, TIMING } from "./site.ts";

type Kind = "postgres" | "redis";

interface Scene {
  /** The stores that it applies to. */
  readonly kinds: readonly Kind[];
  /** The store with which the slow file runs it, if any. With the others it runs nightly. */
  readonly always?: Kind;
  readonly losesData?: true;
  play(site: Site, kind: Kind): Promise<void>;
}

const BOTH: readonly Kind[] = ["postgres", "redis"];
const APART = parted(...PLACES.map((place) => [place]));

const isWarned = ({ state }: Instance, pattern: RegExp): boolean => !!state?.warnings.some((w) => pattern.test(w));
const nobodyLeads = (all: readonly Instance[]) => (): boolean => all.every(({ state }) => state?.leads === false);

/** One of three leads, keeps the lead, and is replaced after a crash and after a clean stop. */
async function leadThroughWitness(site: Site): Promise<void> {
  await site.network.impose(...APART);
  const all = PLACES.map((place) => site.start(place, { ...LASTING, patient: false }));
  await site.until("a member warns", () => all.some((instance) => isWarned(instance, /cannot reach the voters/u)));
  const first = await site.leaderAmong(all);
  const token = first.state?.beliefs.at(-1)?.token;
  await sleep(1.5 * LASTING.outage);
  assertEquals([first.state?.leads, first.state?.beliefs.at(-1)?.token], [true, token]);
  await first.kill();
  const second = await site.leaderAmong(all.filter(({ isOver }) => !isOver));
  await second.close();
  await site.leaderAmong(all.filter(({ isOver }) => !isOver));
}

const SCENES: Readonly<Record<string, Scene>> = {
  "one of two crashes, and the other leads": {
    kinds: BOTH,
    always: "postgres",
    async play(site) {
      const [leader, other] = await site.found(2);
      await leader.kill();
      await site.leaderAmong([other!]);
      await site.agreed([other!, site.start(leader.place)]);
      await other!.close();
    },
  },
  "the leader is cut off from the others, and then its successor from everything": {
    kinds: BOTH,
    always: "redis",
    async play(site) {
      const [leader, ...others] = await site.found(3);
      await site.network.impose(...parted([leader.place], others.map(({ place }) => place)));
      await site.leaderAmong(others);
      await site.network.heal();
      const all = [leader, ...others];
      const next = await site.agreed(all);
      await site.network.impose(...isolated(next.place));
      await site.leaderAmong(all.filter((instance) => instance !== next));
      await site.network.heal();
      await site.agreed(all);
    },
  },
  "two members are cut off from each other, and one leads": {
    kinds: BOTH,
    async play(site) {
      const all = await site.found(2);
      await site.network.impose(...APART);
      await sleep(1.5 * TIMING.outage);
      await site.leaderAmong(all);
      await site.network.heal();
      await site.agreed(all);
    },
  },
  "the store restarts, and the leader stays": {
    kinds: BOTH,
    async play(site) {
      const all = PLACES.slice(0, 2).map((place) => site.start(place, { ...LASTING, patient: false, outage: 18_000 }));
      const leader = await site.agreed(all);
      const token = leader.state?.beliefs.at(-1)?.token;
      await site.server.stop();
      await site.until("a member notices", () => all.some(({ state }) => state?.error));
      await site.server.start();
      await site.agreed([...all, site.start(PLACES[2], { ...LASTING, outage: 18_000 })]);
      assertEquals([leader.state?.leads, leader.state?.beliefs.at(-1)?.token], [true, token]);
    },
  },
  "the store is away for longer than an outage": {
    kinds: BOTH,
    async play(site) {
      const all = await site.found(2);
      await site.server.stop();
      await site.until("nobody leads", nobodyLeads(all));
      await site.server.start();
      await site.agreed(all);
    },
  },
  "the store comes back empty while a member starts that only it can reach": {
    kinds: ["redis"],
    always: "redis",
    losesData: true,
    async play(site) {
      const old = await site.found(2);
      assert(old.every((instance) => isWarned(instance, /no append-only file/u)));
      // The old members cannot learn of the loss, so only the newcomer's patience keeps it from leading beside them.
      await site.network.impose(...parted(old.map(({ place }) => place), [PLACES[2], STORE]));
      await site.server.stop();
      const newcomer = site.start(PLACES[2]);
      await site.server.start();
      await site.leaderAmong([newcomer]);
      await site.network.heal();
      await site.agreed([...old, newcomer]);
    },
  },
  "the store becomes a read-only replica, and is refused with the reason": {
    kinds: BOTH,
    async play(site, kind) {
      const all: Instance[] = await site.found(2);
      const { host, port } = site.server;
      if (kind === "postgres") await demotePostgres(site.server);
      else await site.network.run(STORE, "redis-cli", "-h", host, "-p", `${port}`, "REPLICAOF", "127.0.0.1", "1");
      const newcomer = site.start(PLACES[2]);
      all.push(newcomer);
      await site.until("all warn", () => all.every((instance) => isWarned(instance, /replica.*primary/u)));
      await site.until("nobody leads", nobodyLeads(all));
      assertEquals(newcomer.state?.beliefs, []);
    },
  },
  "the pool of a lone leader is exhausted, and it goes on leading": {
    kinds: ["postgres"],
    async play(site) {
      const [leader] = await site.found(1, LASTING);
      const token = leader.state?.beliefs.at(-1)?.token;
      await leader.tell("exhaust");
      await sleep(2 * LASTING.outage);
      // Admitting a newcomer takes the store.
      const other = site.start(PLACES[1], LASTING);
      assertEquals(await site.agreed([leader, other]), leader);
      assertEquals(leader.state?.beliefs.at(-1)?.token, token);
      await leader.tell("refill");
      await site.agreed([leader, other]);
    },
  },
  "the main thread of a leader that no other reaches is blocked": {
    kinds: BOTH,
    async play(site) {
      await site.network.impose(...APART);
      const [leader] = await site.found(1);
      const other = site.start(PLACES[1]);
      await site.until("the other runs", () => other.state !== undefined);
      await leader.tell("block");
      await site.leaderAmong([other]);
      await site.network.heal();
      await site.agreed([leader, other]);
    },
  },
  "members that cannot reach each other elect one through the witness": { kinds: BOTH, play: leadThroughWitness },
  "a member without work gives way to a worker that it cannot reach": {
    kinds: BOTH,
    always: "postgres",
    async play(site) {
      await site.network.impose(...APART);
      const [idle] = await site.found(1);
      const worker = site.start(PLACES[1]);
      await worker.tell("work");
      await site.leaderAmong([worker]);
      await site.until("the former leader says why", () => isWarned(idle, /becomes the only voter/u));
    },
  },
  "members that all have the same IP address elect one through the witness": {
    kinds: BOTH,
    async play(site) {
      await site.shareOneAddress();
      await leadThroughWitness(site);
    },
  },
};

/** Registers the scenes of the slow file, or else the others. */
export async function registerScenes(isNightly: boolean): Promise<void> {
  const obstacle = await reasonAgainst();
  // The namespaces cannot reach a registry.
  if (obstacle === undefined) await mustRun(Deno.execPath(), ["cache", "--quiet", APPLICATION, "src/worker/main.ts"]);
  for (const kind of BOTH) {
    const why = obstacle ?? await missingServer(kind);
    for (const [title, { kinds, always, losesData, play }] of Object.entries(SCENES)) {
      if (!kinds.includes(kind) || (always === kind) === isNightly) continue;
      const name = `network namespaces, ${kind}: ${title}${why === undefined ? "" : ` (skipped: ${why})`}`;
      const settings = kind === "postgres" ? { fsync: "off" } : losesData ? {} : DURABLE_REDIS;
      Deno.test({ name, ignore: why !== undefined, fn: () => Site.play(kind, settings, (site) => play(site, kind)) });
    }
  }
}
