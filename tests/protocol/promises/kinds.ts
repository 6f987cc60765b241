/** The three kinds of election behind one interface, so that each test holds for all of them. */

import { memoryNetwork } from "../../../src/testing/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";

export const TIMEOUT = 1000;
export const INTERVAL = 200;
export const KINDS = ["default", "named", "shard"];

export function aborted(signal) {
  return new Promise((resolve) => signal.aborted ? resolve() : signal.addEventListener("abort", resolve));
}

/** Runs `work` in an election of that kind. A shard has no `election`. */
export function serve(kind, member, work, options = {}, name = "job") {
  if (kind === "shard") {
    const spread = member.spread([name], { start: work }, options);
    return { leave: () => spread.close(), leads: () => spread.owned().length > 0 };
  }
  const election = kind === "default" ? member : member.election(name, options);
  const loop = election.whileLeading(work);
  return { election, loop, leave: () => election.withdraw(), leads: () => election.isLeader() };
}

/** Three members whose work takes `windDown` ms to end. `runs` lists each run of the work. */
export async function working(kind, { windDown = 400, options = {}, afterAbort, only = [0, 1, 2] } = {}) {
  const network = memoryNetwork();
  const [runs, warnings, served] = [[], [], []];
  const optionsOf = typeof options === "function" ? options : () => options;
  const members = network.cluster(3, (index) => ({ logger: collecting(warnings), ...optionsOf(index) }));
  const enter = (index) =>
    served[index] = serve(kind, members[index], async ({ signal, token }) => {
      const run = { index, token, began: network.now };
      runs.push(run);
      await aborted(signal);
      run.aborted = network.now;
      await afterAbort?.(members[index], served[index]);
      if (windDown > 0) await network.sleep(windDown);
      run.ended = network.now;
    });
  only.forEach(enter);
  await network.until(() => runs.length > 0);
  await network.advance(4 * TIMEOUT);
  const first = runs.at(-1);
  const next = () => network.until(() => runs[runs.indexOf(first) + 1]);
  const [member, job] = [members[first.index], served[first.index]];
  return {
    network,
    members,
    served,
    runs,
    warnings,
    first,
    next,
    member,
    job,
    enter,
    [Symbol.asyncDispose]: () => network.close(),
  };
}
