/** A changing number of whole members with a witness, in virtual time. It fails on two leaders or a token that falls. */

import { assert, assertGreater } from "@std/assert";
import { memoryNetwork } from "../../src/testing/mod.ts";

export const TIMEOUT = 1000;
export const CLUSTER = "billing";

/** `discovery: false` leaves the record as the only discovery. Other options go to every member. */
export function fleet({ seed = 1, discovery = true, loss = 0, ...options } = {}) {
  const network = memoryNetwork({ seed, loss, delay: [1, 3] });
  const witness = network.witness();
  witness.set({ delay: 5 });
  const [running, listed, watchers, warnings] = [new Set(), new Set(), new Set(), []];
  let [last, token, since, vacant, leader] = [0, 0, 0, 0, undefined];
  const peers = {
    async *watch({ signal }) {
      while (!signal.aborted) {
        const { promise, resolve } = Promise.withResolvers();
        watchers.add(resolve);
        yield { peers: [...listed] };
        await promise;
      }
    },
  };
  const tell = () => {
    for (const wake of [...watchers]) watchers.delete(wake), wake();
  };
  const look = () => {
    const leaders = [...running].filter((member) => member.isLeader());
    assert(leaders.length <= 1, `two leaders at ${network.now}`);
    if (leader === undefined) vacant += network.now - since;
    since = network.now;
    const known = leaders[0]?.leader();
    if (known?.id === leaders[0]?.id && known && (leaders[0] !== leader || known.token !== token)) {
      assertGreater(known.token, token, "tokens grow");
      token = known.token;
    }
    leader = leaders[0];
  };
  const self = {
    network,
    witness,
    warnings,
    members: () => [...running],
    leader: () => [...running].find((member) => member.isLeader()),
    followers: () => [...running].filter((member) => !member.isLeader()),
    start(own = {}) {
      const { source = `10.0.0.${++last}:7000`, isListed = true, ...rest } = own;
      const note = (text) => warnings.push(text);
      const logger = { debug() {}, info() {}, warn: note, error: note };
      const member = network.join({
        cluster: CLUSTER,
        source,
        witness,
        logger,
        ...discovery && { peers },
        ...options,
        ...rest,
      });
      running.add(member);
      if (isListed) self.list(source);
      return member;
    },
    add: (count) => Array.from({ length: count }, () => self.start()),
    list: (source) => (listed.add(source), tell()),
    unlist: ({ source }) => (listed.delete(source), tell()),
    /** Closes members at once, and resolves when they are gone. */
    async close(members, how) {
      let left = members.length;
      const closed = members.map((member) =>
        member.close(how).then(() => (running.delete(member), self.unlist(member), left--))
      );
      await self.until(() => left === 0);
      await Promise.all(closed);
    },
    async kill(members, { staysListed = false } = {}) {
      for (const member of members) {
        await network.crash(member);
        running.delete(member);
        if (!staysListed) self.unlist(member);
      }
      look();
    },
    until: (holds, within = 300_000) => network.until(() => (look(), holds()), { within }),
    async run(ms) {
      const end = network.now + ms;
      void network.sleep(ms);
      await self.until(() => network.now >= end, ms + 1);
    },
    /** Returns the ms without a leader since the last call. */
    vacancy() {
      look();
      return [vacant, vacant = 0][0];
    },
    /** The stored record, without counting as a read. */
    async record() {
      witness.set({ delay: 0 });
      const text = await witness.read(CLUSTER);
      witness.set({ delay: 5 });
      return text && JSON.parse(text);
    },
    /** The number of voters in each set. */
    sizes: async () => (await self.record()).sets.map(({ voters }) => voters.length),
    [Symbol.asyncDispose]: () => network.close(),
  };
  return self;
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
