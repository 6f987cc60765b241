/** Replicas that share shards, in virtual time. */

import { memoryNetwork } from "../../src/testing/mod.ts";
import { namesOf } from "./shard_names.ts";

export const GATHER = 10_000;
export const ORDERS = namesOf(48);
const PEERS = [1, 2, 3, 4].map((host) => `10.0.0.${host}:7000`);

/** Replicas that note the shards that they start. */
export class Replicas {
  network = memoryNetwork({ seed: 1, delay: [1, 3] });
  witness = this.network.witness();
  all = [];
  #options;
  #joined = 0;

  constructor(kind = "a witness") {
    this.#options = kind === "a witness" ? { cluster: "shop", witness: this.witness } : { peers: PEERS };
  }

  /** Starts a replica, which calls `spread` with each list of arguments. */
  join(...calls) {
    const member = this.network.join({ source: `10.0.0.${++this.#joined}:7000`, ...this.#options });
    const started = [];
    const start = ({ name }) => started.push(name);
    const spreads = calls.map(([names, options]) => member.spread(names, { start }, options));
    this.all.push({ member, started, spreads });
    return this.all.at(-1);
  }

  /** Starts `count` such replicas, and lets `gap` ms pass after each. */
  async joinAll(count, gap, ...calls) {
    for (let index = 0; index < count; index++) {
      this.join(...calls);
      await this.network.advance(gap);
    }
  }

  async remove(replica, how) {
    this.all = this.all.filter((each) => each !== replica);
    await (how === "crash" ? this.network.crash(replica.member) : replica.member.close());
  }

  starts(prefix = "") {
    return this.all.map(({ started }) => started.filter((name) => name.startsWith(prefix)).length);
  }

  get owned() {
    return this.all.map(({ spreads }) => spreads.flatMap((spread) => spread.owned()).length);
  }

  async timeUntil(test) {
    const from = this.network.now;
    await this.network.until(test, { within: 15 * GATHER });
    return this.network.now - from;
  }

  /** Returns the ms until the replicas own that many shards in all. */
  timeUntilOwned(count = ORDERS.length) {
    return this.timeUntil(() => this.owned.reduce((sum, each) => sum + each) === count);
  }

  [Symbol.asyncDispose]() {
    return this.network.close();
  }
}

export const GATHERED = [ORDERS, { gather: GATHER }];
