/** A service in virtual time whose settings a test changes, and the harm that its work takes from that. */

import { once } from "node:events";
import { runOnce, schedule } from "../../../src/jobs/mod.ts";
import { memoryNetwork } from "../../../src/testing/mod.ts";

/** The time between two firings of the default pattern, in ms. */
const PERIOD = 5000;
const READY_TIME = 60_000;

export const addressOf = (number) => `10.0.0.${number}:7000`;
export const addresses = (count) => Array.from({ length: count }, (_, index) => addressOf(index + 1));

/**
 * Each replica has a leader's loop, a `runOnce`, a schedule and shards. A version of the service is an object with the
 * member's options, in which `witness` is the name of a store, and with these further fields:
 *
 * - `election` and `report` name the loop's election and the schedule. With `null`, the version lacks that work.
 * - `migration` names the `runOnce`, and `shards` the shards.
 * - `store`, `pattern` and `timezone` are those of the jobs. `store` is a name too.
 * - `part` maps a shard's name to the data that it works on.
 */
export class Service {
  /** The due times of the firings that have run, in ms from the service's start. */
  firings = [];
  #network;
  #isSurging;
  #stores = new Map();
  #replicas = new Map();
  #started = 0;
  /** How many replicas run each piece of work now. */
  #running = new Map();
  #overlaps = new Set();
  #migrations = 0;
  #isStuck = false;
  #leaderEndedAt;
  #vacancy = 0;

  /** With `isSurging`, a new replica starts at a new address before an old one stops. Otherwise each restarts in place. */
  constructor(isSurging) {
    this.#network = memoryNetwork({ delay: [1, 3] });
    this.#isSurging = isSurging;
  }

  /** Starts three replicas, and waits until their work has run for a while. */
  async install(version) {
    for (const source of addresses(3)) this.add(version, source);
    await this.#network.until(() => this.#migrations > 0 && this.#running.get("leader") > 0, { within: 200_000 });
    await this.run(3 * PERIOD);
  }

  add(version, source) {
    const {
      election,
      report = "report",
      migration = "migration",
      shards = ["a", "b", "c", "d"],
      store,
      pattern = "*/5 * * * * *",
      timezone,
      part = (name) => name,
      ...options
    } = version;
    const witness = options.witness && this.store(options.witness).client();
    const member = this.#network.join({ ...options, id: `app-${++this.#started}`, source, witness });
    const jobs = { store: store && this.store(store).client() };
    if (election !== null) {
      (election ? member.election(election) : member).whileLeading(({ signal }) => this.#work("leader", signal));
    }
    member.spread(shards, { start: ({ name, signal }) => this.#work(part(name), signal) });
    // The call rejects if the replica stops before the migration has run.
    runOnce(member, migration, () => void this.#migrations++, jobs).catch(() => {});
    const fire = ({ at }) => void this.firings.push(at - Date.UTC(2100, 0));
    if (report !== null) schedule(member, report, pattern, fire, { ...jobs, timezone });
    this.#replicas.set(source, member);
    return member;
  }

  async remove(source) {
    await this.#replicas.get(source).close({ graceful: true });
    this.#replicas.delete(source);
  }

  /** Replaces the replicas one at a time. Like Kubernetes, it goes on only once the new replica is ready. */
  async rollOut(version) {
    for (const source of [...this.#replicas.keys()]) {
      if (!this.#isSurging) await this.remove(source);
      const member = this.add(version, this.#isSurging ? addressOf(100 + this.#started) : source);
      await this.#network.until(() => member.isReady(), { within: READY_TIME }).catch(() => this.#isStuck = true);
      await this.run(2 * PERIOD);
      if (this.#isStuck) return;
      if (this.#isSurging) await this.remove(source);
    }
    await this.run(2 * PERIOD);
  }

  /** Stops all replicas, calls `meanwhile`, and then starts the new ones. */
  async recreate(version, meanwhile = () => {}) {
    await Promise.all([...this.#replicas.keys()].map((source) => this.remove(source)));
    meanwhile();
    for (const source of addresses(3)) this.add(version, source);
    await this.run(6 * PERIOD);
  }

  run(ms) {
    return this.#network.advance(ms);
  }

  /** Runs until the time `ms` from the service's start. */
  runUntil(ms) {
    return this.run(ms - this.#network.now);
  }

  untilNobodyLeads() {
    return this.#network.until(() => this.#running.get("leader") === 0, { within: 200_000 });
  }

  /** Returns the store of that name, which is empty at first. */
  store(name) {
    if (!this.#stores.has(name)) this.#stores.set(name, new Store(this.#network));
    return this.#stores.get(name);
  }

  /** `missed` and `repeated` count firings of the default pattern. */
  harm() {
    const distinct = new Set(this.firings);
    const last = Math.floor(this.#network.now / PERIOD - 0.5) * PERIOD;
    return {
      overlaps: [...this.#overlaps].sort(),
      migrations: this.#migrations,
      repeated: this.firings.length - distinct.size,
      missed: (Math.max(last, ...distinct) - Math.min(...distinct)) / PERIOD + 1 - distinct.size,
      isStuck: this.#isStuck,
      running: [...this.#running].filter(([, count]) => count > 0).map(([name]) => name).sort(),
    };
  }

  /** The longest time between the end of the leader's loop and its next start, in ms. */
  get vacancy() {
    return this.#vacancy;
  }

  [Symbol.asyncDispose]() {
    return this.#network.close();
  }

  async #work(name, signal) {
    const others = this.#running.get(name) ?? 0;
    this.#running.set(name, others + 1);
    if (others > 0) this.#overlaps.add(name);
    else if (name === "leader") this.#vacancy = Math.max(this.#vacancy, this.#network.now - this.#leaderEndedAt || 0);
    if (!signal.aborted) await once(signal, "abort");
    this.#running.set(name, this.#running.get(name) - 1);
    if (name === "leader") this.#leaderEndedAt = this.#network.now;
  }
}

/** A store that a test can block and copy. */
class Store {
  texts = new Map();
  isBlocked = false;
  #network;

  constructor(network) {
    this.#network = network;
  }

  /** Returns a new object for the same data, as each replica has its own. */
  client() {
    const serve = async (act) => {
      await this.#network.sleep(2);
      if (this.isBlocked) throw new Error("the server is read-only");
      return act();
    };
    return {
      read: (key) => serve(() => this.texts.get(key)),
      swap: (key, expected, next) => serve(() => this.texts.get(key) === expected && !!this.texts.set(key, next)),
    };
  }
}
