/** Shards and a schedule that work for as long as they may, and the faults that `PLANTED` names. */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

/** Longer than any cut, in ms. */
const WORK = 600_000;

const FAULTS = {
  "the long outage is kept"(optionsOf) {
    const options = optionsOf();
    options.witness[Symbol.for("@polis/democracy/store-traits")].traits.formerLock.duration = Infinity;
    return options;
  },

  async "the lock is taken only once"(optionsOf) {
    const { witness, cluster } = optionsOf();
    const take = () => witness.read(cluster, AbortSignal.timeout(5000)).then(() => true, () => false);
    while (!await take()) await sleep(1000);
    delete process.env.DEMOCRACY_FORMER_LOCK;
    return { ...optionsOf(), outage: 15_000 };
  },
};

export const configure = FAULTS[process.env.PLANTED];

export function work({ democracy, jobs, say }) {
  const terminated = new AbortController();
  process.once("SIGTERM", () => terminated.abort());

  async function perform(what, signal) {
    say(`begins ${what}`);
    await sleep(WORK, undefined, { signal }).catch(() => {});
    say(`ends ${what}`);
  }

  democracy.spread(["shard-0", "shard-1"], { start: ({ name, signal }) => perform(name, signal) });
  jobs.schedule(
    democracy,
    "job",
    "* * * * * *",
    ({ signal }) => perform("job", AbortSignal.any([signal, terminated.signal])),
  );
}
