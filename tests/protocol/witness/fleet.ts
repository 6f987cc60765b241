/** A changing number of whole members with a witness, in virtual time. It fails on two leaders or a token that falls. */

import { assert, assertGreater } from "@std/assert";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";

export const TIMEOUT = 1000;
export const CLUSTER = "billing";
/** The way to the witness, in ms. */
const DELAY = 5;

/** A discovery that the test tells what to list. */
export class Registry {
  #listed = new Set();
  #details = {};
  #changed = Promise.withResolvers();

  async *watch({ signal }) {
    while (!signal.aborted) {
      const { promise } = this.#changed;
      yield { peers: [...this.#listed], ...this.#details };
      await promise;
    }
  }

  set(source, isListed) {
    this.#listed[isListed ? "add" : "delete"](source);
    this.tell(this.#details);
  }

  /** Sets the other fields of the updates. */
  tell(details) {
    this.#details = details;
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}

class Fleet {
  warnings = [];
  registry = new Registry();
  #running = new Set();
  #options;
  #started = 0;
  #seen = { leader: undefined, token: 0, at: 0, vacant: 0 };

  constructor({ seed = 1, discovery = true, loss = 0, ...options }) {
    this.network = memoryNetwork({ seed, loss, delay: [1, 3] });
    this.witness = this.network.witness();
    this.witness.set({ delay: DELAY });
    const logger = collecting(this.warnings);
    this.#options = {
      cluster: CLUSTER,
      witness: this.witness,
      logger,
      ...discovery && { peers: this.registry },
      ...options,
    };
  }

  members = () => [...this.#running];
  leader = () => this.members().find((member) => member.isLeader());
  followers = () => this.members().filter((member) => !member.isLeader());
  add = (count) => Array.from({ length: count }, () => this.start());

  start({ source = `10.0.0.${++this.#started}:7000`, ...own } = {}) {
    const member = this.network.join({ ...this.#options, source, ...own });
    this.#running.add(member);
    this.registry.set(source, true);
    return member;
  }

  /** The witness as one member reaches it: `passes(call)` says whether a "read" or "swap" does. Others hang. */
  through(passes, place) {
    const relay = (call) => (...args) => passes(call) ? this.witness[call](...args) : new Promise(() => {});
    return { read: relay("read"), swap: relay("swap"), place };
  }

  /** The witness as one that stores no nonces, so that a newcomer cannot check it against its own. */
  withoutNonces() {
    const swap = (key, ...rest) =>
      key === CLUSTER ? this.witness.swap(key, ...rest) : Promise.reject(new Error("denied"));
    return { read: (...call) => this.witness.read(...call), swap };
  }

  /** Closes members at once, and resolves when they are gone. */
  async close(members, how) {
    const closed = members.map((member) => member.close(how).then(() => this.#remove(member)));
    await this.until(() => !members.some((member) => this.#running.has(member)));
    await Promise.all(closed);
  }

  async kill(members, { staysListed = false } = {}) {
    for (const member of members) {
      await this.network.crash(member);
      this.#remove(member, staysListed);
    }
    this.#look();
  }

  until(holds, within = 300_000) {
    return this.network.until(() => (this.#look(), holds()), { within });
  }

  async run(ms) {
    const end = this.network.now + ms;
    void this.network.sleep(ms);
    await this.until(() => this.network.now >= end, ms + 1);
  }

  /** Returns the ms without a leader since the last call. */
  vacancy() {
    this.#look();
    const { vacant } = this.#seen;
    this.#seen.vacant = 0;
    return vacant;
  }

  /** Calls the witness as an operator would, in no time. */
  async operate(act) {
    this.witness.set({ delay: 0 });
    const result = await act(this.witness);
    this.witness.set({ delay: DELAY });
    return result;
  }

  text = () => this.operate((witness) => witness.read(CLUSTER));
  store = (text) => this.operate(async (witness) => witness.swap(CLUSTER, await witness.read(CLUSTER), text));
  record = async () => JSON.parse(await this.text());
  /** The number of voters in each set. */
  sizes = async () => (await this.record()).sets.map(({ voters }) => voters.length);

  [Symbol.asyncDispose]() {
    return this.network.close();
  }

  #remove(member, staysListed = false) {
    this.#running.delete(member);
    this.registry.set(member.source, staysListed);
  }

  #look() {
    const [seen, { now }] = [this.#seen, this.network];
    const [leader, second] = this.members().filter((member) => member.isLeader());
    assert(second === undefined, `two leaders at ${now}`);
    if (seen.leader === undefined) seen.vacant += now - seen.at;
    const known = leader?.leader();
    if (known && known.id === leader.id && (leader !== seen.leader || known.token !== seen.token)) {
      assertGreater(known.token, seen.token, "tokens grow");
      seen.token = known.token;
    }
    Object.assign(seen, { leader, at: now });
  }
}

/** `discovery: false` leaves the record as the only discovery. Other options go to every member. */
export function fleet(options = {}) {
  return new Fleet(options);
}

/** A fleet that has elected a leader and chosen its voters. */
export async function settled(size, options) {
  const scene = fleet(options);
  scene.add(size);
  await scene.until(scene.leader);
  await scene.run(4 * TIMEOUT);
  scene.vacancy();
  return scene;
}
