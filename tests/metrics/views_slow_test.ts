/**
 * Puts a cluster into each state that an operator meets, and compares its views: the page's top line, `status`, the
 * metrics and the alerts. Where they differ, the row names the page of the manual that gives the reason.
 */

import { assertEquals } from "@std/assert";
import { statusLines } from "../../src/cli/commands/status.ts";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { Sidecar } from "../../src/sidecar/mod.ts";
import { page } from "../../src/ui/mod.ts";
import { verdictOf } from "../../src/ui/page/verdict.ts";
import { quiet } from "../../support/harness/members.ts";
import { toolTest } from "../tools.ts";
import { storyFrom, traceOf } from "../ui/stories.ts";
import { overviewFrom } from "../ui/troubled_cluster.ts";
import { assertAlerts, PERIOD, PROMTOOL, Service } from "./service.ts";

const OPTIONS = { interval: 1000, timeout: 5000, logger: quiet };
const SHARDS = ["a", "b", "c"];
const refuse = () => Promise.reject(new Error("No connection"));

/** What in the output of `status` reports a problem. */
const STATUS_PROBLEMS =
  /no known leader|AWAY|WORK KEEPS FAILING|(?:without a leader|overdue|failing|paused|undone firings): [1-9]\d*/gu;

/** What in the metrics reports a problem. Each test gets the values of that metric on all members. */
const METRIC_PROBLEMS = {
  "not leading": ["democracy_leading", (values) => Math.max(...values) === 0],
  "witness away": ["democracy_witness_away"],
  "work failing": ["democracy_work_failing_seconds", (values) => Math.max(...values) > 120],
  "job overdue": ["democracy_job_overdue_seconds"],
  "job failures": ["democracy_job_failures"],
  "job undone": ["democracy_job_undone"],
  "job paused": ["democracy_job_paused"],
};

async function topLineOf(member) {
  const handler = page(member);
  const overview = await overviewFrom(handler);
  const story = await storyFrom(await handler(new Request("http://app.example/?part=changes")));
  handler.close();
  const trace = traceOf(story);
  const scene = trace.sceneAt(story.now);
  const { title } = verdictOf({ overview, isLost: false, scene, isWitnessAway: trace.witness.isAway });
  return title.replace(`${member.leader()?.id} leads`, "worker leads");
}

function statusOf(democracy) {
  const sidecar = new Sidecar({ democracy, cluster: "shop", timeout: OPTIONS.timeout });
  const text = statusLines(sidecar.state()).join("\n");
  sidecar.stop();
  return text.match(STATUS_PROBLEMS)?.join(", ") ?? "";
}

function metricsOf(scrape) {
  return Object.entries(METRIC_PROBLEMS).filter(([, [name, holds = (values) => Math.max(...values) > 0]]) =>
    holds([...scrape].filter(([series]) => series.startsWith(`${name}{`)).map(([, value]) => Number(value)))
  ).map(([problem]) => problem).join(", ");
}

function declareHealthy(member) {
  void member.whileLeading(() => {});
  void member.election("feed").whileLeading(() => {});
  member.spread(SHARDS, { start() {} });
  schedule(member, "report", "* * * * *", () => {});
}

const everyMinute = (work, options) => (member) => schedule(member, "report", "* * * * *", work, options);
/** Work that fails in the first firing only. */
const failsOnce = () => {
  let first;
  return ({ at }) => at.getTime() === (first ??= at.getTime()) && refuse();
};

/** Adds a member that has no work and never leads. */
const besideWebProcess = (seconds) => (service) => {
  service.start(1, { ...OPTIONS, eligible: false });
  return service.run(seconds);
};

/**
 * `declare` runs on each of three members. `play` follows once they have settled, and may call `look` in between. A
 * cell holds all that its view has said, on any member. A missing cell means that the view reports no problem.
 * `earlier` lists the alerts that have fired and ended.
 */
const TABLE = {
  "healthy": { declare: declareHealthy, play: (service) => service.run(300), page: "All is well" },

  "in a deploy": {
    declare: declareHealthy,
    async play(service, look) {
      for (const old of service.members) {
        declareHealthy(...service.start(1, OPTIONS));
        await service.run(PERIOD);
        await look();
        void service.stop(old);
        await service.run(PERIOD);
        await look();
      }
    },
    page: "All is well",
  },

  // metrics.md: NoLeader watches only the default election.
  "while shards wait for members to gather": {
    declare: (member) => member.spread(SHARDS, { start() {} }, { gather: 300_000 }),
    play: (service) => service.run(120),
    page: "3 elections without a leader",
    status: "without a leader: 3",
  },

  // metrics.md: work counts as failing only after two minutes.
  "in the first minutes in which no shard runs": {
    declare: (member) => member.spread(SHARDS, { start: refuse }),
    play: (service) => service.run(30),
    page: "3 elections without a leader",
    status: "without a leader: 3",
  },

  "with a healthy web process": {
    declare: declareHealthy,
    play: besideWebProcess(60),
    page: "All is well | worker leads",
  },

  // web-page.md: a member knows only of its own failing work.
  "with a web process while no shard runs": {
    declare: (member) => member.spread(SHARDS, { start: refuse }),
    play: besideWebProcess(300),
    page: "Work keeps failing | worker leads",
    status: "without a leader: 3, WORK KEEPS FAILING | ",
    metrics: "work failing",
    alerts: ["WorkFailing"],
  },

  "without a leader": {
    async play(service) {
      for (const member of service.members) void member.update({ eligible: false });
      await service.run(60);
    },
    page: "Nobody leads",
    status: "no known leader",
    metrics: "not leading",
    alerts: ["NoLeader"],
  },

  "with the store away": {
    async play(service) {
      service.witness.set({ away: true });
      await service.run(120);
    },
    page: "Nobody leads, the witness is away, the store cannot be read",
    status: "no known leader, AWAY",
    metrics: "not leading, witness away",
    alerts: ["NoLeader", "WitnessAway"],
  },

  "with failing work in the default election": {
    declare: (member) => void member.whileLeading(refuse),
    play: (service) => service.run(300),
    page: "Nobody leads, work keeps failing",
    status: "no known leader, WORK KEEPS FAILING",
    metrics: "not leading, work failing",
    alerts: ["NoLeader", "WorkFailing", "Flapping"],
  },

  "with failing work in a named election": {
    declare: (member) => void member.election("feed").whileLeading(refuse),
    play: (service) => service.run(300),
    page: "Work keeps failing",
    status: "without a leader: 1, WORK KEEPS FAILING",
    metrics: "work failing",
    alerts: ["WorkFailing"],
  },

  "with a failing shard": {
    declare: (member) => member.spread(SHARDS, { start: ({ name }) => name === "a" && refuse() }),
    play: (service) => service.run(300),
    page: "Work keeps failing",
    status: "without a leader: 1, WORK KEEPS FAILING",
    metrics: "work failing",
    alerts: ["WorkFailing"],
  },

  "after work has failed for a minute": {
    declare: (member, { network }) => member.spread(SHARDS, { start: () => network.now < 60_000 && refuse() }),
    play: (service) => service.run(150),
    page: "All is well",
  },

  "with a job that fails": {
    declare: everyMinute(refuse),
    play: (service) => service.run(240),
    page: "1 job is failing",
    status: "failing: 1",
    metrics: "job failures, job undone",
    alerts: ["JobFailing"],
  },

  // web-page.md: the other views count a hung job as overdue.
  "with a job that hangs": {
    declare: everyMinute(({ signal }) => new Promise((end) => signal.addEventListener("abort", end))),
    play: (service) => service.run(300),
    page: "1 job is hung",
    status: "overdue: 1",
    metrics: "job overdue",
    alerts: ["JobOverdue"],
  },

  // metrics.md: `failures` keeps its count during a pause.
  "with a failing job that is paused": {
    declare: everyMinute(refuse),
    async play(service) {
      await service.run(240);
      void jobAdmin(service.members[0]).pause("report");
      await service.run(180);
    },
    page: "All is well",
    status: "paused: 1",
    metrics: "job failures, job paused",
    alerts: [],
    earlier: ["JobFailing"],
  },

  "with a firing that was given up and is owed": {
    declare: everyMinute(failsOnce(), { catchUp: "all" }),
    play: (service) => service.run(1020),
    page: "1 firing is undone",
    status: "undone firings: 1",
    metrics: "job undone",
    alerts: ["FiringGivenUp"],
  },

  "with a firing that was given up and is made up for": {
    declare: everyMinute(failsOnce()),
    play: (service) => service.run(180),
    page: "All is well",
  },
};

for (const [state, row] of Object.entries(TABLE)) {
  const { declare, play, page, status = "", metrics = "", alerts = [], earlier = [] } = row;
  await toolTest(PROMTOOL, `the views of a cluster ${state}`, async () => {
    const service = new Service();
    const said = { page: new Set(), status: new Set(), metrics: new Set() };
    const look = async () => {
      said.metrics.add(metricsOf(service.scrapes.at(-1)));
      for (const member of service.members) said.status.add(statusOf(member));
      for (const member of service.members) said.page.add(await topLineOf(member));
    };
    try {
      for (const member of service.start(3, OPTIONS)) declare?.(member, service);
      await service.network.advance(30_000);
      await play(service, look);
      await look();
    } finally {
      await service.network.close();
    }
    const cells = Object.entries(said).map(([view, texts]) => [view, [...texts].join(" | ")]);
    assertEquals(Object.fromEntries(cells), { page, status, metrics });
    await assertAlerts(service, { fired: [...alerts, ...earlier], firing: alerts });
  });
}
