/** Holds today's package against the package of every release, and shows with planted breaks that each check can fail. */

import { assert, assertEquals } from "@std/assert";
import { readdirSync } from "node:fs";
import { OUTPUT } from "../../scripts/build_npm.ts";
import { fetchRuntime } from "../../scripts/npm/runtimes.ts";
import { factsOf, helpOf } from "./command.ts";
import { consumerBreaks, runConsumers, unusedNames } from "./consumer.ts";
import { publicNames, typeBreaks } from "./declarations.ts";
import { assertFinds, install, type Project, whyNoHistory, withBreaks } from "./projects.ts";
import { holdAllRecords } from "./record_steps.ts";
import { type Release, RELEASES } from "./releases.ts";
import { leaseBreaks, stateBreaks, writeFixtures } from "./stored.ts";
import { type Edge, judge, upgradeBreaks } from "./upgrade.ts";
import { judgeFirings } from "./witness_upgrade.ts";

/** No later release may change the wire's major version. */
const WIRE = 2;
const OLDEST_NODE = "20.0.0";
const CONSUMERS = readdirSync(new URL("consumers", import.meta.url));

/** Where two releases conflict, the later one stands. "Upgrading" gives the step. Add nothing here. */
const CONFLICTS: Readonly<Record<string, readonly string[]>> = {
  "9639f21": ["kubernetes().secret may now be an object", "KubernetesMember.secret may now be an object"],
};

/** A release's project, and a check of another project's command against it. */
interface Guard {
  readonly project: Project;
  commandBreaks(other: Project): Promise<string[]>;
}

async function guardOf(project: Project): Promise<Guard> {
  const help = await helpOf(project);
  const facts = await factsOf(project, help);
  return { project, commandBreaks: async (other) => [...facts.difference(await factsOf(other, help))] };
}

async function holdAgainst({ step }: Deno.TestContext, release: Release, guard: Guard, today: Project) {
  const { commit, wire, consumers } = release;
  const { project } = guard;
  if (consumers.length > 0) {
    await step(`${commit}: its consumers are programs for this release`, async () => {
      assertEquals(await consumerBreaks(project, consumers), []);
    });
  }
  await step(`${commit}: every type keeps its members and parameters`, () => {
    assertEquals(typeBreaks(project, today), CONFLICTS[commit] ?? []);
  });
  await step(`${commit}: commands, flags, variables, exit codes, routes, fields and metrics stay`, async () => {
    assertEquals(await guard.commandBreaks(today), []);
  });
  await step(`${commit}: its Leases and its state file open whole`, async () => {
    const isNew = await writeFixtures(commit, project, publicNames(project));
    assertEquals([...await leaseBreaks(commit, today), ...await stateBreaks(commit, today)], []);
    assert(!isNew || !Deno.env.has("CI"), `run this test on your machine, and commit the fixtures of ${commit}`);
  });
  if (wire < WIRE) return;
  await step(`${commit}: a rolling upgrade and the way back keep one leader, and no lease expires`, async () => {
    assertEquals(await upgradeBreaks(project, today), []);
  });
}

async function plantBreaks({ step }: Deno.TestContext, guard: Guard, today: Project) {
  await step("planted: a lost type, option, event, code or value, and a stricter parameter", async () => {
    using broken = withBreaks(today, [
      [/ViewHandle \} from "\.\/src/u, 'ViewHandle as Handle } from "./src'],
      [/\bstallTimeout\?/u, "stall?"],
      [/\bremoved: MemberInfo;/u, ""],
      [/\| "hand-over"/u, ""],
      [/send\(name: string, data\?: unknown/u, "send(name: string, data?: string"],
      [/remaining\(\): number/gu, "remaining(): number | undefined"],
      [/\bnamespace\?: string/gu, "namespace: string"],
      [/\bmemoryNetwork(?=\s*\};)/gu, "memoryNetwork as network"],
    ]);
    assertFinds(
      typeBreaks(guard.project, broken),
      ...[/ViewHandle is gone/u, /\.stallTimeout is gone/u, /LifecycleEvents\.removed is gone/u, /was "hand-over"/u],
      ...[
        /send\(data\)/u,
        /remaining\(\) may now be undefined/u,
        /kubernetesLease\(options\)\.namespace was undefined/u,
      ],
    );
    assertFinds(
      await consumerBreaks(broken, ["many_elections.mts"]),
      /^line .*ViewHandle/mu,
      /not run: .*memoryNetwork/su,
    );
  });
  await step("planted: a lost command, flag, variable, exit code, route, field and metric", async () => {
    using broken = withBreaks(today, [
      [/(?<=\[)"uncordon"(?=,)/gu, '"status2"'],
      [/HELP\[name\]/gu, 'HELP[name] ?? ""'],
      [/name: "ttl"/gu, 'name: "lifetime"'],
      [/DEMOCRACY_TOKEN/gu, "DEMOCRACY_FENCE"],
      [/"DEMOCRACY_LEASE"/gu, '"DEMOCRACY_LOCK"'],
      [/ = 69;/gu, " = 68;"],
      [/get\("\/members"/gu, 'get("/peers"'],
      [/\{ resigned: true \}/gu, "{ done: true }"],
      [/"democracy\.datagrams\.dropped"/gu, '"democracy.drops"'],
    ]);
    assertFinds(
      await guard.commandBreaks(broken),
      ...[/^command uncordon$/mu, /^sidecar --ttl$/mu, /^sidecar reads DEMOCRACY_TTL$/mu, /^DEMOCRACY_TOKEN$/mu],
      ...[/^kubernetes\(\) reads DEMOCRACY_LEASE$/mu, /sets fencing to/u],
      ...[/exits with 69$/mu, /^GET \/members \[\]\.id/mu, /^POST \/resign \.resigned/mu],
      ...[/^metric democracy_datagrams_dropped_total/mu, /^instrument \w+ democracy\.datagrams\.dropped/mu],
    );
  });
  await step("planted: a renamed annotation, and a state file that loses its term or is not trusted", async () => {
    using forgetful = withBreaks(today, [
      [/"democracy\/token"/gu, '"other/token"'],
      [/\?\.term\?\?0/gu, "&&0||0"],
      // A member would otherwise refuse itself a term below its restored vote, and never lead.
      [/\.term<[\w$]+\([\w$.,]+\)\.promisedTerm/gu, ".term<0"],
    ]);
    assertFinds(await leaseBreaks("9639f21", forgetful), /and the next is/u);
    assertFinds(await stateBreaks("0f30aa5", forgetful), /the token of "" fell/u);
    using wary = withBreaks(today, [[/\} of \$\{(?=[\w$]+\}, \$\{)/gu, "} among ${"]]);
    assertFinds(await stateBreaks("0f30aa5", wary, 4000), /Nobody leads/u);
  });
  await step("planted: another key for the same secret", async () => {
    using broken = withBreaks(today, [[/"aes-256-gcm"/gu, '"chacha20-poly1305"']]);
    assertFinds(await upgradeBreaks(guard.project, broken, 3000), /after the upgrade of m0/u);
  });
}

const why = await whyNoHistory();
const ignore = why !== undefined;

Deno.test(`every release keeps working${ignore ? ` (skipped: ${why})` : ""}`, { ignore }, async (t) => {
  using stack = new DisposableStack();
  const today = stack.use(await install());
  await t.step("the consumers use every public name, compile and run", async () => {
    assertEquals(unusedNames(today, CONSUMERS), [], "use these in a new consumer, for the next release");
    assertEquals(await consumerBreaks(today, CONSUMERS), []);
  });
  const guards = new Map<string, Guard>();
  for (const release of RELEASES) {
    guards.set(release.commit, await guardOf(stack.use(await install(release.commit))));
    await holdAgainst(t, release, guards.get(release.commit)!, today);
  }
  // Its facts include those of the release before it, and the planted breaks are among them.
  const guard = guards.get("0f30aa5")!;
  const oldest = await fetchRuntime("Node", OLDEST_NODE, OUTPUT);
  await t.step({
    name: `the consumers and the command run in Node ${OLDEST_NODE}${oldest ? "" : " (skipped: npm lacks it)"}`,
    ignore: oldest === undefined,
    async fn() {
      const old = { cwd: today.cwd, node: oldest?.program };
      assertEquals([...await runConsumers(old, CONSUMERS), ...await guard.commandBreaks(old)], []);
    },
  });
  await plantBreaks(t, guard, today);
});

Deno.test(`witnesses and jobs go on from every release${ignore ? ` (skipped: ${why})` : ""}`, { ignore }, async (t) => {
  await holdAllRecords(t);
});

Deno.test("no release after 0f30aa5 has another major version of the wire", () => {
  assertEquals(RELEASES.slice(1).filter(({ wire }) => wire !== WIRE), []);
});

Deno.test("the judge of an upgrade finds two leaders, a token that does not grow, and an expired lease", () => {
  const lead = (token: number, from: number, to: number, why = "closed"): Edge[] => [
    { type: "begin", name: "a", token, at: from },
    { type: "end", name: "a", token, at: to, why },
  ];
  assertEquals(judge([...lead(2, 20, 30), ...lead(1, 0, 10)]), []);
  assertEquals(judge([...lead(1, 0, 21), ...lead(2, 20, 30)]), ['"a" had two leaders, with tokens 1 and 2']);
  assertEquals(judge([...lead(2, 0, 10), ...lead(2, 20, 30)]), ['the token of "a" did not grow']);
  assertEquals(judge(lead(1, 0, 10, "lease-expired")), ['the lease of "a" expired']);
});

Deno.test("the judge of a schedule finds a lost firing, a doubled one, and a token that falls", () => {
  const firing = (second: number, token = 1, attempt = 1) => ({ due: 1000 * second, token, attempt, at: attempt });
  assertEquals(judgeFirings([firing(2, 2), firing(1), firing(3, 2)]), []);
  assertEquals(judgeFirings([firing(1), firing(3)], true), ["the firing at 2000 was lost"]);
  assertEquals(judgeFirings([firing(1), firing(1)], true), ["the firing at 1000 ran twice"]);
  assertEquals(judgeFirings([firing(1), firing(1, 2, 2)]), ["the firing at 1000 ran twice"]);
  assertEquals(judgeFirings([firing(1), firing(1, 2, 2)], true), []);
  assertEquals(judgeFirings([firing(1, 2), firing(2)]), ["the token of the firing at 2000 fell"]);
});
