/**
 * The leader's work runs in one place. Each row is a way to lead, a shape of work and an ending. The judge sees only
 * when the work starts and stops, as the user's database would.
 */

import { assertEquals } from "@std/assert";
import { runOnce, schedule } from "../../../src/jobs/mod.ts";
import { WhileLeading } from "../../../src/nestjs/decorators.ts";
import { findMarked } from "../../../src/nestjs/marks.ts";
import { startMarked } from "../../../src/nestjs/start.ts";
import { FakeDemocracy, memoryNetwork } from "../../../src/testing/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { aborted, TIMEOUT } from "./kinds.ts";

/** Each calls `stop` when it has stopped. `failure` rejects if the test wants the work to throw. */
const SHAPES = {
  async "a loop"({ signal, stop, pause }) {
    while (!signal.aborted) await pause();
    stop();
  },
  async "a slow clean-up that rethrows the abort"({ signal, stop, pause }) {
    await aborted(signal);
    await pause();
    stop();
    signal.throwIfAborted();
  },
  "set-up with a listener": ({ signal, stop }) => signal.addEventListener("abort", stop),
  "two branches": ({ signal, stop, failure }) =>
    Promise.all([aborted(signal).then(stop), Promise.race([failure, aborted(signal)])]),
};

const ENDINGS = {
  close: ({ member }) => member.close(),
  ineligible: ({ member }) => member.update({ eligible: false }),
  resign: ({ election }) => election.resign(),
  "resign to": ({ election, peer }) => election.resign({ to: peer.id }),
  outweighed: ({ peer }) => peer.update({ weight: 100 }),
  withdraw: ({ shards, election }) => shards?.close() ?? election.withdraw(),
  cancel: ({ cancel }) => cancel.abort(),
  throw: ({ failure }) => failure.reject(new Error("broken")),
  "lost lease": ({ network, member, name }) => network ? network.partition([member]) : member.lose({ election: name }),
  "dead worker": ({ network, member }) => network.crash(member),
};
const OF_JOBS = ["close", "ineligible", "throw", "dead worker"];
const OF_ELECTIONS = [...OF_JOBS, "lost lease", "resign", "resign to", "outweighed"];

const lead = ({ election, cancel: { signal } }, work) => election.lead(work, { signal });
const whileLeading = ({ election, cancel: { signal } }, work) => election.whileLeading(work, { signal });
const jobOptions = ({ store }) => ({ store, patience: 100, retries: 1, backoff: 100 });

function decorated({ member, name }, work) {
  const prototype = { work };
  WhileLeading({ election: name })(prototype, "work", {});
  const provider = {
    instance: Object.create(prototype),
    isDependencyTreeStatic: () => true,
    getCtorMetadata: () => [],
    getPropertiesMetadata: () => [],
  };
  const modules = new Map([["app", { providers: new Map([["service", provider]]), controllers: new Map() }]]);
  return startMarked(member, findMarked(modules), {});
}

const WAYS = {
  lead: { start: lead, endings: [...OF_ELECTIONS, "cancel"] },
  whileLeading: { start: whileLeading, endings: [...OF_ELECTIONS, "cancel"] },
  "whileLeading beside other work": {
    start: (app, work) =>
      Promise.all([app.member.whileLeading(({ signal }) => aborted(signal)), whileLeading(app, work)]),
    endings: [...OF_ELECTIONS, "cancel"],
  },
  "a named lead": { name: "x", start: lead, endings: [...OF_ELECTIONS, "cancel", "withdraw"] },
  "a named whileLeading": { name: "x", start: whileLeading, endings: [...OF_ELECTIONS, "cancel", "withdraw"] },
  "@WhileLeading": { start: decorated, endings: OF_ELECTIONS },
  "a named @WhileLeading": { name: "x", start: decorated, endings: OF_ELECTIONS },
  "a shard": {
    name: "x",
    isShard: true,
    start: (app, start) => void (app.shards = app.member.spread([app.name], { start })),
    endings: [...OF_JOBS, "lost lease", "withdraw"],
  },
  runOnce: { isJob: true, start: (app, work) => runOnce(app.member, "x", work, jobOptions(app)), endings: OF_JOBS },
  schedule: {
    isJob: true,
    start: (app, work) => void schedule(app.member, "x", "@every 2s", work, jobOptions(app)),
    endings: OF_JOBS,
  },
};

function applies(way, shape, ending) {
  // A job that returns has succeeded, and a `lead()` that returns keeps the lead even if it was cancelled.
  if (way.isJob && shape === "set-up with a listener") return false;
  if (way.start === lead && ending === "cancel") return shape.includes("rethrows");
  return (ending === "throw") === (shape === "two branches");
}

/** Starts one replica's work, which adds its starts and stops to `seen`. */
function replica({ name, isShard, start }, shape, seen, given) {
  const { member, pause } = given;
  const election = name && !isShard ? member.election(name, { rank: "weight" }) : member;
  const app = { ...given, name, election, cancel: new AbortController() };
  start(app, ({ signal }) => {
    app.failure = Promise.withResolvers();
    seen.push({ app, what: "start" });
    return SHAPES[shape]({ signal, pause, failure: app.failure.promise, stop: () => seen.push({ app, what: "stop" }) });
  })?.catch(() => {});
  return app;
}

/** Fails unless starts and stops alternate, and the last of them is `last`. */
function judge(seen, last) {
  assertEquals(seen.map(({ what }) => what), seen.map((_, index) => index % 2 === 0 ? "start" : "stop"));
  assertEquals(seen.at(-1).what, last);
}

async function amongThree(way, shape, ending) {
  await using network = memoryNetwork();
  const members = network.cluster(3, { preempt: ending === "outweighed" });
  const [seen, store, pause] = [[], network.witness(), () => network.sleep(100)];
  for (const [index, member] of members.entries()) {
    replica(way, shape, seen, { member, peer: members.at(index - 1), network, store, pause });
  }
  await network.until(() => seen.length > 0);
  await network.advance(TIMEOUT / 2);
  judge(seen, "start");
  const before = seen.length;
  void ENDINGS[ending](seen.at(-1).app);
  await network.until(() => seen.slice(before).some(({ what }) => what === "start"));
  await network.advance(TIMEOUT / 2);
  judge(seen, "start");
  await network.close();
  judge(seen, "stop");
}

async function inFake(way, shape, ending) {
  await using member = new FakeDemocracy({ logger: collecting([]) });
  const [seen, pause] = [[], () => new Promise((resolve) => setTimeout(resolve))];
  const app = replica(way, shape, seen, { member, peer: { id: "peer" }, pause });
  await member.addPeer("peer");
  await member.elect({ election: way.name });
  judge(seen, "start");
  await ENDINGS[ending](app);
  await pause().then(pause);
  judge(seen, "stop");
}

for (const [name, way] of Object.entries(WAYS)) {
  for (const shape of Object.keys(SHAPES)) {
    for (const ending of way.endings.filter((each) => applies(way, shape, each))) {
      Deno.test(`${name}, ${shape}, ${ending}`, async () => {
        await amongThree(way, shape, ending);
        if (!way.isJob && ending !== "outweighed" && ending !== "dead worker") await inFake(way, shape, ending);
      });
    }
  }
}

for (const shape of Object.keys(SHAPES)) {
  Deno.test(`a shard, ${shape}, rebalancing`, async () => {
    await using network = memoryNetwork();
    const [seen, pause] = [{ x: [], y: [] }, () => network.sleep(100)];
    for (const member of network.cluster(2)) {
      for (const name of ["x", "y"]) replica({ ...WAYS["a shard"], name }, shape, seen[name], { member, pause });
      await network.until(() => Object.values(seen).some((steps) => steps.at(-1)?.app.member === member));
      await network.advance(TIMEOUT);
    }
    for (const steps of Object.values(seen)) judge(steps, "start");
  });
}
