/** Shards that save to a database which can be away. In virtual time, with the real statements of `fence`. */

import { assertEquals } from "@std/assert";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { Session } from "../fence/stand_in.ts";
import { logged } from "../../support/harness/logged.ts";

export const NAMES = [..."abcdef"];
export const AWAY = "The database is away";

/** A database that is the witness too. Each member's link to the witness can be cut on its own. */
function databaseOn(network) {
  const witness = network.witness();
  const session = new Session("postgres");
  const cutOff = new Set();
  let isAway = false;
  let queue = Promise.resolve();
  const connect = async () => {
    await network.sleep(5);
    if (isAway) throw new Error(AWAY);
  };
  const transaction = (work) => {
    const done = queue.then(() => session.transaction(work));
    queue = done.catch(() => {});
    return done;
  };
  const fenced = (shard, work = () => {}) =>
    connect().then(() => transaction(() => session.fence(shard).then(() => work())));
  const setAway = (away, { alsoWitness = true } = {}) => {
    isAway = away;
    if (alsoWitness) witness.set({ away });
  };
  return {
    ...{ witness, session, cutOff, connect, fenced, setAway },
    save: (shard) => fenced(shard, () => session.write(shard.name)),
    linkOf(index) {
      const call = (name) => (...args) => cutOff.has(index) ? Promise.reject(new Error(AWAY)) : witness[name](...args);
      return { read: call("read"), swap: call("swap") };
    },
    async outage(ms) {
      setAway(true);
      await network.advance(ms);
      setAway(false);
    },
  };
}

/** Three members with six shards, each with one unsaved write. `own` returns handlers that replace the manual's. */
export async function stage(
  own = (_) => ({}),
  { size = 3, owners = size, options = {}, hasWitness = true, seed = 1 } = {},
) {
  const network = memoryNetwork({ seed, delay: [1, 3] });
  const database = databaseOn(network);
  const { session, fenced, save, linkOf } = database;
  const { warnings, logger } = logged(["info", "warn", "error"]);
  const scene = {
    ...database,
    network,
    errors: [],
    /** The times of the calls of `stop` for the shards with a write, by name. */
    calls: Object.fromEntries(NAMES.map((name) => [name, []])),
    /** The latest load of each shard: when it ended, and how often it found the write. */
    loads: {},
    found: (names = NAMES) => names.map((name) => scene.loads[name].found),
    counts: (names = NAMES) => names.map((name) => scene.calls[name].length),
    losses: () => warnings.filter((text) => text.includes("may be lost")),
    recoveries: () => warnings.filter((text) => text.includes("has succeeded")),
    async [Symbol.asyncDispose]() {
      dirty.clear();
      scene.setAway(false);
      await network.close();
      session[Symbol.dispose]();
    },
  };
  const { start = fenced, stop = save } = own(scene);
  const [serving, dirty] = [new Map(), new Set()];
  const all = { logger, onWorkError: (error) => scene.errors.push(error.message), ...options };
  const handlers = {
    async start(shard) {
      await start(shard);
      const found = session.writes().filter((text) => text === shard.name).length;
      scene.loads[shard.name] = { at: network.now, found };
      serving.set(shard.name, shard);
    },
    stop: (shard) => dirty.has(shard) && stop(shard, scene.calls[shard.name].push(network.now)),
  };
  const join = (n) =>
    network.join({ cluster: "app", source: `10.0.0.${n + 1}:7000`, witness: linkOf(n), outage: 15_000, ...all });
  scene.members = hasWitness ? Array.from({ length: size }, (_, n) => join(n)) : network.cluster(size, all);
  scene.spreads = scene.members.slice(0, owners).map((member) => member.spread(NAMES, handlers));
  scene.addMember = () => join(size).spread(NAMES, handlers);
  await network.advance(30_000);
  for (const shard of serving.values()) dirty.add(shard);
  scene.loads = {};
  assertEquals(dirty.size, NAMES.length);
  return scene;
}

export const all = (value, length = NAMES.length) => Array(length).fill(value);
