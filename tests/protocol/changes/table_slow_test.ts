/** Makes each change of the table in docs/operating/changes.md to a running service, in virtual time. */

import { assert, assertEquals, assertGreater, assertLess, assertNotEquals } from "@std/assert";
import { readPages } from "../../../support/harness/doc_pages.ts";
import { addresses, addressOf, Service } from "./service.ts";

const [OLD, NEW] = ["a".repeat(32), "b".repeat(32)];
const MINUTE = 60_000;
/** In ms. A hand-over takes a few round trips, and a failover a whole `timeout`. */
const HAND_OVER = 500;
const SLOW = { timeout: 5000, interval: 1000 };
const WITNESS = { cluster: "app", witness: "db" };
const FIXED = { cluster: "app", peers: addresses(3), store: "db" };

/** Each set-up has its options, and says whether a deploy starts a new replica before it stops an old one. */
const SET_UPS = {
  "a witness": [WITNESS, true],
  "a witness and peers": [{ ...WITNESS, peers: addresses(3) }, false],
  "fixed voters": [FIXED, false],
};
const ALL = Object.keys(SET_UPS);
const [ALONE, WITH_PEERS, VOTERS] = ALL;
const WITNESSES = [ALONE, WITH_PEERS];

const UNHARMED = {
  overlaps: [],
  migrations: 1,
  repeated: 0,
  missed: 0,
  isStuck: false,
  running: ["a", "b", "c", "d", "leader"],
};

/** Installs `first` in each set-up, and calls `change` with the service and with a function that makes a version. */
async function inEach(setUps, first, change) {
  for (const name of setUps) {
    const [options, isSurging] = SET_UPS[name];
    await using service = new Service(isSurging);
    await service.install({ ...options, ...first });
    try {
      await change(service, (changes) => ({ ...options, ...changes }));
    } catch (cause) {
      throw new Error(`With ${name}: ${cause.message}`, { cause });
    }
  }
}

function assertUnharmed(service, except = {}) {
  assertEquals(service.harm(), { ...UNHARMED, ...except });
  assertLess(service.vacancy, HAND_OVER);
}

/** Asserts that rolling deploys of these versions, one after the other, do no harm. */
const rolls = (setUps, first, ...later) =>
  inEach(setUps, first, async (service, version) => {
    for (const changes of later) await service.rollOut(version(changes));
    assertUnharmed(service);
  });

/** Asserts that a rolling deploy does that harm. */
const harms = (setUps, first, next, harm) =>
  inEach(setUps, first, async (service, version) => {
    await service.rollOut(version(next));
    const found = service.harm();
    assertNotEquals(found[harm], UNHARMED[harm], harm);
  });

/** Asserts that a stop of all members costs only `price`, and the firings while the members are down. */
const stops = (setUps, first, next, price, meanwhile = () => {}) =>
  inEach(setUps, first, async (service, version) => {
    await service.recreate(version(next), () => meanwhile(service));
    assertEquals({ ...service.harm(), missed: 0 }, { ...UNHARMED, ...price });
    assertGreater(service.firings.length, 4);
  });

/** Asserts that nothing overlaps if one deploy removes the work, and the next adds it under its new name. */
const inTwoDeploys = (first, without, next, price) =>
  inEach(ALL, first, async (service, version) => {
    for (const changes of [without, next]) await service.rollOut(version(changes));
    assertEquals({ ...service.harm(), missed: 0 }, { ...UNHARMED, ...price });
  });

const copy = (service) => service.store("new").texts = new Map(service.store("db").texts);

/** The rows, by the beginning of their first cell. */
const SAFE = {
  "The number of replicas": () =>
    inEach([ALONE], {}, async (service, version) => {
      for (const number of [4, 5, 6, 7]) service.add(version(), addressOf(number));
      for (const source of addresses(6)) await service.run(5000).then(() => service.remove(source));
      await service.run(10_000);
      assertUnharmed(service);
    }),

  "`weight`": () =>
    rolls(
      ALL,
      {},
      { weight: 5, preempt: true, metadata: { a: 1 }, patience: 5000, settle: 100, stallTimeout: 30_000 },
      {},
    ),

  async "Raise `timeout`"() {
    await rolls(ALL, {}, { timeout: 5000 }, SLOW);
    const redis = { patient: true, outage: 15_000 };
    await rolls([ALONE], redis, { ...redis, timeout: 5000 }, { ...redis, ...SLOW });
    await inEach([WITH_PEERS], {}, async (service, version) => {
      await service.rollOut(version(SLOW));
      assertGreater(service.vacancy, HAND_OVER, "one deploy for both should leave a gap");
    });
  },

  async "Lower `timeout`"() {
    await rolls(WITNESSES, SLOW, { timeout: 5000 }, {});
    await rolls([VOTERS], SLOW, { timeout: 5000 }, { quarantine: 5000 }, {});
  },

  "`outage` or `adaptiveOutage`, without": () =>
    rolls(WITNESSES, {}, { outage: 5 * MINUTE }, { outage: 5000 }, { adaptiveOutage: true }, {}),

  async "Add or rotate the `secret`"() {
    const steps = (old, next) => [{ secret: [old, next] }, { secret: [next, old] }, { secret: next }];
    await rolls(ALL, {}, ...steps(null, OLD), ...steps(OLD, NEW));
    await rolls([WITH_PEERS, VOTERS], { secret: OLD }, ...steps(OLD, null).slice(0, 2), {});
    await harms([VOTERS], { secret: OLD }, { secret: NEW }, "isStuck");
  },

  "Add, remove or replace a fixed voter": () =>
    inEach([VOTERS], {}, async (service, version) => {
      service.add(version({ peers: addresses(4) }), addressOf(4));
      await service.rollOut(version({ peers: addresses(4) }));
      await service.remove(addressOf(1));
      await service.rollOut(version({ peers: addresses(4).slice(1) }));
      // With three of four voters left, each restart costs the majority until that voter's quarantine has ended.
      assertEquals(service.harm(), UNHARMED);
      assertLess(service.vacancy, 2000);
    }),

  'Set `cluster: "democracy"`': () => rolls([WITH_PEERS, VOTERS], { cluster: undefined }, { cluster: "democracy" }),

  // Each replica gets a new object for its store. tests/witness/redis_advice_slow_test.ts has the real client and URL.
  "Give the witness a URL": () => rolls(WITNESSES, {}, {}),

  "Move Postgres or Redis": () =>
    inEach(WITNESSES, {}, async (service, version) => {
      service.store("db").isBlocked = true;
      await service.untilNobodyLeads();
      copy(service);
      await service.rollOut(version({ witness: "new" }));
      // The new replicas wait for one long outage, because the copy names the old ones as voters.
      await service.run(2 * MINUTE);
      assertEquals({ ...service.harm(), missed: 0 }, UNHARMED);
    }),

  "Add or remove a job": () =>
    inEach(ALL, { report: null }, async (service, version) => {
      await service.rollOut(version({ shards: ["a", "b", "e"], migration: "another" }));
      assertUnharmed(service, { migrations: 2, running: ["a", "b", "e", "leader"] });
      await service.rollOut(version({ election: null, report: null }));
      await service.rollOut(version({ election: "feed", report: null }));
      assertEquals({ ...service.harm(), missed: 0 }, { ...UNHARMED, migrations: 2 });
    }),

  // Ten minutes stand for a day. In Kathmandu, the pattern is due five minutes later than in UTC.
  async "A schedule's pattern"() {
    const first = { ...SLOW, pattern: "*/10 * * * *" };
    for (const next of [{ timezone: "Asia/Kathmandu" }, { pattern: "5-59/10 * * * *" }]) {
      for (const [deployAt, minutes] of [[16, [10, 25]], [11, [10, 15, 25]]]) {
        await inEach([ALONE], first, async (service, version) => {
          await service.runUntil(deployAt * MINUTE);
          await service.rollOut(version({ ...first, ...next }));
          await service.runUntil(26 * MINUTE);
          assertEquals(service.firings.map((at) => at / MINUTE), minutes);
          assertUnharmed(service, { missed: service.harm().missed });
        });
      }
    }
  },
};

const UNSAFE = {
  async "`cluster`"() {
    await harms(WITNESSES, {}, { cluster: "other" }, "overlaps");
    await stops(ALL, {}, { cluster: "other" }, { migrations: 2 });
  },

  async "Remove the `secret`"() {
    await inEach([ALONE], { secret: OLD }, async (service, version) => {
      await service.rollOut(version());
      assertGreater(service.vacancy, HAND_OVER, "old and new members cannot hear each other, so nobody hands over");
    });
    await stops([ALONE], { secret: OLD }, {}, {});
  },

  async "The witness's store"() {
    await harms([ALONE], {}, { witness: "new" }, "overlaps");
    await stops(WITNESSES, {}, { witness: "new" }, { migrations: 2 });
    await stops(WITNESSES, {}, { witness: "new" }, {}, copy);
  },

  async "A job's `store`"() {
    await harms([VOTERS], {}, { store: "new" }, "migrations");
    await stops([VOTERS], {}, { store: "new" }, {}, copy);
  },

  async "From fixed voters to a witness"() {
    const switched = { ...WITNESS, peers: undefined };
    await harms([VOTERS], {}, switched, "overlaps");
    await stops([VOTERS], {}, switched, {});
    await stops([ALONE], {}, { ...FIXED, witness: undefined }, {});
  },

  // A rolling deploy does harm only if the store loses the record meanwhile.
  "`outage` or `adaptiveOutage`, with Redis": () =>
    stops(WITNESSES, { patient: true, outage: 15_000 }, { patient: true, outage: MINUTE }, {}),

  async "Rename an election"() {
    await harms(ALL, {}, { election: "feed" }, "overlaps");
    await stops(ALL, {}, { election: "feed" }, {});
    await inTwoDeploys({}, { election: null }, { election: "feed" }, {});
  },

  async "Rename a job"() {
    const renamed = { report: "other", migration: "another" };
    await harms(ALL, {}, renamed, "repeated");
    await stops(ALL, {}, renamed, { migrations: 2 });
    await inTwoDeploys({}, { report: null }, renamed, { migrations: 2 });
  },

  async "The number of shards"() {
    // Each version has one shard that works on the key "a".
    const next = { shards: ["1", "2", "3", "4"], part: (name) => "abcd"[name - 1] };
    await harms(ALL, {}, next, "overlaps");
    await inTwoDeploys({}, { shards: [] }, next, {});
  },
};

const [, table] = (await readPages()).get("docs/operating/changes.md").split(/\n\n(?=\|)/u);
const rows = table.split("\n\n")[0].split("\n").slice(2).map((line) => line.split("|").map((cell) => cell.trim()));

for (const [verdict, scenes] of [["Safe", SAFE], ["**No**", UNSAFE]]) {
  Deno.test(`each change that the table marks "${verdict}" has a scene, and no other`, () => {
    const changes = rows.filter((cells) => cells[2] === verdict).map((cells) => cells[1]);
    const names = Object.keys(scenes);
    assertEquals(changes.map((change) => names.find((name) => change.startsWith(name)) ?? change), names);
    assert(rows.every((cells) => ["Safe", "**No**"].includes(cells[2])));
  });
  for (const [name, scene] of Object.entries(scenes)) Deno.test(`${verdict}: ${name}`, scene);
}
