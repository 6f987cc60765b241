/** Replicas of the program with a witness in memory, and the things that happen to them in production. */

import { nextRandom } from "../../../src/core/util/random.ts";
import { Ledger } from "./ledger.ts";
import { ELECTIONS, SHARDS, startProgram } from "./program.ts";

/**
 * The least ms between two crashes, in which the members replace a crashed voter. Two at once can be a majority of the
 * voters. The survivors' leases then expire, and nothing waits for their work.
 */
const BETWEEN_CRASHES = 5000;

export class Fleet {
  /** The replicas that have neither crashed nor begun to close. */
  live = [];
  release = 1;
  #started = 0;
  #nextCrashAt = 0;
  #network;
  #witness;
  #random;

  constructor(network, seed) {
    this.#network = network;
    this.#random = { word: ~seed >>> 0 };
    this.#witness = network.witness();
    this.#witness.set({ delay: 2 });
    this.ledger = new Ledger(network);
    for (let count = this.between(3, 5); count > 0; count--) this.#add();
    this.#addWatcher();
  }

  between = (least, most) => least + Math.floor(nextRandom(this.#random) * (most - least + 1));
  pick = (items) => items[this.between(0, items.length - 1)];
  pause = (least, most) => this.#network.sleep(this.between(least, most));

  /** Starts a new replica, and then closes the old one, as a Deployment with `maxSurge: 1` does. */
  async deployOne(old = this.pick(this.live)) {
    if (old.isReplaced) return;
    old.isReplaced = true;
    this.#add();
    await this.pause(200, 3000);
    if (this.#remove(old)) await old.member.close();
  }

  async deployAll() {
    this.release += 1;
    for (const old of [...this.live]) await this.deployOne(old);
  }

  async cordon() {
    const replica = this.pick(this.live);
    await this.#command(replica, replica.member.update({ eligible: false }));
    await this.pause(500, 6000);
    if (!replica.isLeaving) await this.#command(replica, replica.member.update({ eligible: true }));
  }

  async resign() {
    const name = this.pick(ELECTIONS);
    const electionOf = ({ member }) => name === "default" ? member : member.election(name);
    const leader = this.live.find((replica) => electionOf(replica).isLeader());
    if (leader !== undefined) await this.#command(leader, electionOf(leader).resign());
  }

  /** Crashes a replica, and replaces it unless a deploy already has. */
  async crash() {
    while (this.#network.now < this.#nextCrashAt) await this.pause(100, 500);
    this.#nextCrashAt = this.#network.now + BETWEEN_CRASHES;
    const replica = this.pick(this.live);
    const { isReplaced } = replica;
    replica.isReplaced = true;
    this.#remove(replica);
    await this.#network.crash(replica.member);
    if (isReplaced) return;
    await this.pause(100, 3000);
    this.#add();
  }

  /** Sends a request to every replica, so that two that both accept it overlap. Returns the ids of those that ran it. */
  async request(route) {
    const answers = await Promise.all(this.live.map(async (replica) => {
      const response = await replica.routes.get(route)(new Request("http://shop.test/"), route);
      const { status } = response;
      const isRight = status === 200 || status === 503 || replica.hasCrashed;
      this.ledger.expect(isRight, `A request for ${route} got a ${status} from ${replica.id}`);
      return status === 200 ? [replica.id] : [];
    }));
    return answers.flat();
  }

  #add() {
    const id = `replica-${++this.#started}`;
    const member = this.#join(id, this.#started);
    const replica = { id, member, release: this.release, migrated: 0 };
    member.on("error", (error) => {
      this.ledger.expect(replica.isLeaving, `${id} failed with ${error}`);
      this.ledger.crash(replica);
    });
    replica.routes = startProgram(replica, this);
    this.live.push(replica);
  }

  /** Adds a member that enters every election without any work. It has the highest weight, and never leaves. */
  #addWatcher() {
    const member = this.#join("watcher", 250, { weight: 2 });
    for (const name of [...ELECTIONS, ...SHARDS]) if (name !== "default") member.election(name);
  }

  #join(id, host, more = {}) {
    return this.#network.join({
      id,
      source: `127.0.0.${host}:7000`,
      cluster: "shop",
      witness: this.#witness,
      adaptiveOutage: true,
      ...more,
    });
  }

  /** Returns false if the replica has already left. */
  #remove(replica) {
    if (replica.isLeaving) return false;
    replica.isLeaving = true;
    this.live = this.live.filter((other) => other !== replica);
    return true;
  }

  /** Awaits a call, which may fail only because its replica has left meanwhile. */
  #command(replica, call) {
    return call.catch((error) => this.ledger.expect(replica.isLeaving, `A call on ${replica.id} failed with ${error}`));
  }
}
