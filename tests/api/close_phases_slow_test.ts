/** The behaviour of each public method in each phase of its member's close, checked against its docstring. */

import { assert, assertEquals, assertThrows } from "@std/assert";
import { ClosedError, Democracy, NamedElection, Spread } from "../../mod.ts";
import { ROOT } from "../../support/base/process.ts";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { Admin } from "../../src/jobs/admin/admin.ts";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { attach } from "../../src/view/mod.ts";
import { busyMember, PHASES } from "./closing_member.ts";

// The columns are: running, work ending, jobs finishing, staying as a voter, departing, and closed. The first shows
// that a row's probe can see its call work.
const WORKS = ["works", "works", "works", "works", "works", "works"];
const LOCAL = ["works", "works", "works", "works", "works", "throws"];
const NEEDS_PEERS = ["works", "works", "works", "works", "nothing", "throws"];
const SKIPPED = ["works", "nothing", "nothing", "nothing", "nothing", "nothing"];
const SKIPPED_THEN_REFUSED = ["works", "nothing", "nothing", "nothing", "nothing", "throws"];
const REFUSED = ["works", "throws", "throws", "throws", "throws", "throws"];

/** Calls `act` with a callback, and resolves with whether that is called within `ms`. */
async function callsBack({ network }, act, ms = 3000) {
  let isCalled = false;
  await Promise.race([
    Promise.resolve(act(() => void (isCalled = true))).then(() => network.sleep(ms)),
    network.sleep(ms),
  ]);
  return isCalled;
}

/** Whether the member hears what its peer publishes. */
function hears(scene, channel) {
  return callsBack(scene, async (note) => {
    scene.member.on(channel, note);
    await scene.network.sleep(5);
    scene.peer.publish(channel);
  });
}

/** Whether a listener is called that is added by `add`, and then passed to `remove`. */
function isHeard(target, add, remove?) {
  let calls = 0;
  const listener = () => calls++;
  target[add]("leader", listener);
  if (remove) target[remove]("leader", listener);
  target.dispatchEvent(new CustomEvent("leader", { detail: null }));
  return calls > 0;
}

/** The rows that the member and a named election share. Each probe makes the call, and returns whether it worked. */
function electionRows(of) {
  return {
    id: [WORKS, (scene) => of(scene).id === "member-0"],
    token: [WORKS, (scene, leads) => of(scene).token > 0 === leads],
    isLeader: [WORKS, (scene, leads) => of(scene).isLeader() === leads],
    remaining: [WORKS, (scene, leads) => of(scene).remaining() > 0 === leads],
    share: [WORKS, (scene, leads) => attach(of(scene).share()).token > 0 === leads],
    leader: [WORKS, (scene, leads) => (of(scene).leader()?.id === "member-0") === leads],
    lead: [REFUSED, (scene) => of(scene).lead(() => true)],
    whileLeading: [SKIPPED, (scene) => callsBack(scene, (note) => of(scene).whileLeading(note))],
    resign: [
      SKIPPED,
      (scene) =>
        callsBack(scene, (note) => of(scene).on("resigned", ({ reason }) => reason === "requested" && note()).resign()),
    ],
    on: [WORKS, (scene) => isHeard(of(scene), "on")],
    once: [WORKS, (scene) => isHeard(of(scene), "once")],
    off: [WORKS, (scene) => !isHeard(of(scene), "on", "off")],
    removeListener: [WORKS, (scene) => !isHeard(of(scene), "on", "removeListener")],
    addEventListener: [WORKS, (scene) => isHeard(of(scene), "addEventListener")],
    removeEventListener: [WORKS, (scene) => !isHeard(of(scene), "addEventListener", "removeEventListener")],
    dispatchEvent: [WORKS, (scene) => isHeard(of(scene), "on")],
  };
}

/** Whether `end` resolves only after the work with that name has ended. */
async function ends({ ended }, name, end) {
  await end;
  return ended.has(name);
}

/** Whether `close` resolves only once the job and the whole close have ended. */
async function closes({ member, ended, finishJob }, close) {
  finishJob();
  await close();
  assertThrows(() => member.send("hi"), ClosedError);
  return ended.has("job");
}

/** A row for a method of `jobAdmin`. Before the close, the job "failing" has failed once. */
function adminRow(probe, options?) {
  const prepare = async ({ member, store, network }) => {
    let hasRun = false;
    const work = () => {
      hasRun = true;
      throw new Error("on purpose");
    };
    schedule(member, "failing", "0 3 * * *", work, { store, ...options });
    void jobAdmin(member).trigger("failing");
    await network.until(() => hasRun);
    await network.advance(100);
  };
  return [WORKS, (scene) => probe(jobAdmin(scene.member), scene), prepare];
}

async function statusOf(admin) {
  return (await admin.list()).find(({ name }) => name === "failing");
}

/** Returns a probe that gives a command, and checks that the store has logged it. */
function logs(verb) {
  return async (admin, { member }) => {
    const since = jobHostOf(member).clock.wall();
    await admin[verb]("failing");
    const { log } = await new Admin(member).list();
    return (await log()).some((command) => command.verb.startsWith(verb) && command.at >= since);
  };
}

const TABLE = {
  member: {
    ...electionRows(({ member }) => member),
    source: [WORKS, ({ member }) => member.source === "127.0.0.1:1"],
    elections: [WORKS, ({ member }, leads) => (member.elections().mail?.id === member.id) === leads],
    nodes: [WORKS, ({ member }, leads) => member.nodes()[member.id].leader === leads],
    quorum: [WORKS, ({ member }) => member.quorum().voters.length === (jobHostOf(member).over.aborted ? 0 : 2)],
    stats: [WORKS, ({ member }) => member.stats().sent > 0],
    isReady: [WORKS, ({ member }, leads) => member.isReady() === leads],
    election: [REFUSED, ({ member }) => member.election("new").name === "new"],
    spread: [REFUSED, (scene) => callsBack(scene, (start) => scene.member.spread(["t"], { start }))],
    update: [NEEDS_PEERS, (scene) =>
      callsBack(scene, (note) => {
        scene.peer.on("updated", ({ metadata }) => metadata?.isNew && note());
        return scene.member.update({ metadata: { isNew: true } });
      })],
    send: [NEEDS_PEERS, (scene) => callsBack(scene, (note) => scene.peer.on("hi", note) && scene.member.send("hi"))],
    publish: [
      NEEDS_PEERS,
      (scene) => callsBack(scene, (note) => scene.peer.on("news", note) && scene.member.publish("news")),
    ],
    subscribe: [NEEDS_PEERS, (scene) => (scene.member.subscribe("more"), hears(scene, "more"))],
    unsubscribe: [LOCAL, async (scene) => (scene.member.unsubscribe("news"), !await hears(scene, "news"))],
    close: [WORKS, (scene) => closes(scene, () => scene.member.close())],
    "[Symbol.asyncDispose]": [WORKS, (scene) => closes(scene, () => scene.member[Symbol.asyncDispose]())],
  },
  election: {
    ...electionRows(({ election }) => election),
    withdraw: [WORKS, (scene) => ends(scene, "named work", scene.election.withdraw())],
  },
  spread: {
    owned: [WORKS, ({ spread, ended }) => spread.owned().includes("s") === !ended.has("shard")],
    owner: [WORKS, ({ spread, ended }) => (spread.owner("s")?.id === "member-0") === !ended.has("shard")],
    update: [SKIPPED_THEN_REFUSED, async ({ spread, network }) => {
      await spread.update(["s", "t"]);
      await network.sleep(1000);
      return spread.owned().includes("t");
    }],
    close: [WORKS, (scene) => ends(scene, "shard", scene.spread.close())],
  },
  job: {
    runOnce: [REFUSED, ({ member, store }) => runOnce(member, "new", () => {}, { store }).then(() => true)],
    schedule: [
      SKIPPED,
      (scene) =>
        callsBack(scene, (note) => schedule(scene.member, "new", "@every 1s", note, { store: scene.store }), 8000),
    ],
    next: [WORKS, ({ report }, leads) => (report.next() !== null) === leads],
    stop: [WORKS, async ({ member, report, store }) => {
      await report.stop();
      // The name of a schedule that has not stopped would be refused.
      return !!schedule(member, "report", "0 4 * * *", () => {}, { store });
    }],
    jobAdmin: [WORKS, ({ member }) => "list" in jobAdmin(member)],
  },
  admin: {
    list: adminRow(async (admin) => (await statusOf(admin)).last.outcome === "failed"),
    history: adminRow(async (admin) => (await admin.history("failing")).length === 1),
    trigger: adminRow(logs("trigger")),
    pause: adminRow(async (admin) => (await admin.pause("failing"), (await statusOf(admin)).isPaused)),
    resume: adminRow(async (admin) => {
      await admin.pause("failing");
      await admin.resume("failing");
      return !(await statusOf(admin)).isPaused;
    }),
    cancel: adminRow(logs("cancel"), { retries: 20 }),
    retry: adminRow(logs("retry")),
    dismiss: adminRow(logs("dismiss")),
    remove: adminRow(async (admin, { store }) => {
      await admin.remove("failing");
      // A closing member still lists the status that its own schedule last saw.
      return !(await statusOf(jobAdmin({ cluster: "shop", store })))?.last;
    }),
  },
};

/** The files that hold the docstrings of each kind's methods. */
const SOURCES = {
  member: ["api/democracy.ts", "host/events/events.ts"],
  election: ["api/named_election.ts", "host/events/events.ts"],
  spread: ["api/spread.ts"],
  job: ["jobs/run_once.ts", "jobs/schedule.ts", "jobs/admin/admin.ts"],
  admin: ["jobs/admin/controls.ts"],
};

async function cellOf(probe, phase, prepare?) {
  await using scene = await busyMember();
  await prepare?.(scene);
  await scene.reach(phase);
  let cell;
  new Promise((resolve) => resolve(probe(scene, phase === "running"))).then(
    (hasWorked) => cell = hasWorked ? "works" : "nothing",
    (error) => cell = error instanceof ClosedError ? "throws" : error,
  );
  return await scene.network.until(() => cell);
}

/** Returns the docstrings of all of a method's signatures, on one line. */
function docstringOf(kind, method) {
  const text = SOURCES[kind].map((path) => Deno.readTextFileSync(`${ROOT}/src/${path}`)).join();
  const docstrings = text.matchAll(
    /\/\*\*((?:[^*]|\*(?!\/))*)\*\/\s+(?:get |override |export function )?([\w.[\]]+)[(<]/gu,
  );
  return [...docstrings].filter((match) => match[2] === method).map((match) => match[1]).join().replaceAll(
    /\s+\*?\s*/gu,
    " ",
  );
}

/** The wording that a docstring must have, by the first phase in which its call throws or does nothing. */
const SAYS = {
  throws: {
    "work ending": /@throws \{ClosedError\}[^@]*close has begun/u,
    "closed": /@throws \{ClosedError\}[^@]*close has ended/u,
  },
  nothing: {
    "work ending": /close has begun, (?:a call does|it starts) nothing/u,
    "departing": /told its peers that it leaves, a call does nothing/u,
  },
};

for (const [kind, rows] of Object.entries(TABLE)) {
  for (const [method, [cells, probe, prepare]] of Object.entries(rows)) {
    Deno.test(`${kind}.${method} in each phase: ${cells.join(", ")}`, async () => {
      const seen = [];
      for (const phase of PHASES) seen.push(await cellOf(probe, phase, prepare));
      assertEquals(seen, cells);
      const docstring = docstringOf(kind, method);
      assert(docstring !== "", "the method should have a docstring");
      for (const [cell, texts] of Object.entries(SAYS)) {
        const said = Object.keys(texts).filter((phase) => texts[phase].test(docstring));
        assertEquals(said, cells.includes(cell) ? [PHASES[cells.indexOf(cell)]] : [], `"${cell}" in: ${docstring}`);
      }
    });
  }
}

Deno.test("election() returns an election that the member has entered, in each phase", async () => {
  for (const phase of PHASES) {
    assertEquals(await cellOf(({ member, election }) => member.election("mail") === election, phase), "works", phase);
  }
});

Deno.test("the table has a row for each public method", async () => {
  const isInternal = (name) => ["constructor", "advise", "hears"].includes(name);
  const methodsOf = (prototype) =>
    [EventTarget.prototype, Object.prototype].includes(prototype) ? [] : [
      ...Reflect.ownKeys(prototype).map((key) => typeof key === "symbol" ? `[${key.description}]` : key),
      ...methodsOf(Object.getPrototypeOf(prototype)),
    ].filter((name) => !isInternal(name));
  await using scene = await busyMember();
  const methods = {
    member: methodsOf(Democracy.prototype),
    election: methodsOf(NamedElection.prototype),
    spread: methodsOf(Spread.prototype),
    job: [...Object.keys(scene.report), "runOnce", "schedule", "jobAdmin"],
    admin: Object.keys(jobAdmin(scene.member)),
  };
  for (const [kind, rows] of Object.entries(TABLE)) assertEquals(new Set(Object.keys(rows)), new Set(methods[kind]));
});
