/**
 * Observes what the command serves and which variables a pod reads, as a set of facts such as "GET /state .leader.id: string". Each fact
 * of a release must also hold today.
 *
 * @module
 */

import { RELEASES } from "../../../scripts/release/releases.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { sleep, until } from "../../support/harness/waiting.ts";
import { readFixture } from "./fixtures.ts";
import { type Project, runIn, Running } from "./projects.ts";

const COMMAND = "node_modules/.bin/democracy";
const TOKEN = "let-me-in";
const PATIENCE = 30_000;

/** The help of each command. */
type Help = ReadonlyMap<string, string>;

/** Reads the help of each command. */
async function helpOf(project: Project): Promise<Help> {
  const { stdout } = await runIn(project, [COMMAND, "--help"]);
  const help = new Map([["democracy", stdout]]);
  for (const [, name = ""] of stdout.matchAll(/^ {2}(?!help)(\w+) \[/gmu)) {
    help.set(name, (await runIn(project, [COMMAND, name, "--help"])).stdout);
  }
  return help;
}

export function helpFacts(help: Help): string[] {
  return [...help].flatMap(([name, text]) => {
    const options = text.split(/^Examples:/mu)[0]!;
    const flags = options.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)(?: ([<[]))?/gmu);
    const choices = [...options.matchAll(/\(choices:([^)]*)\)/gu)].flatMap(([, list]) => list!.match(/"\w+"/gu) ?? []);
    return [
      `command ${name}`,
      ...[...flags].flatMap((
        [, flag, value],
      ) => [`${name} ${flag}`, ...value === "<" ? [] : [`${name} ${flag} alone`]]),
      ...(options.match(/DEMOCRACY_\w+/gu) ?? []).map((variable) => `${name} reads ${variable}`),
      ...choices.map((choice) => `${name} accepts ${choice}`),
    ];
  });
}

/** The path and type of each field. */
export function jsonFacts(path: string, value: unknown): string[] {
  if (value === null) return [path];
  if (typeof value !== "object") return [path, `${path}: ${typeof value}`];
  if (Array.isArray(value)) return [path, ...value.flatMap((item) => jsonFacts(`${path}[]`, item))];
  // Which reasons have a sender differs from run to run.
  if (path.endsWith(".droppedFrom")) return [path];
  return [path, ...Object.entries(value).flatMap(([name, field]) => jsonFacts(`${path}.${name}`, field))];
}

export function metricFacts(text: string): string[] {
  const types = [...text.matchAll(/^# TYPE (.*)$/gmu)].map(([, metric]) => `metric ${metric}`);
  const labels = [...text.matchAll(/^(\w+)\{(.*)\} /gmu)]
    .flatMap(([, name, all]) => all!.match(/\w+(?==")/gu)!.map((label) => `metric ${name} has ${label}`));
  return [...types, ...labels];
}

/** Reads a stream of server-sent events up to its first data. */
async function firstEvent(response: Response): Promise<string> {
  let text = "";
  for await (const part of response.body!.pipeThrough(new TextDecoderStream())) {
    if (/^data: .*\n/mu.test(text += part)) break;
  }
  return text;
}

async function routeFacts(http: string, method: string, path: string, token = TOKEN): Promise<string[]> {
  const route = `${method} ${path}${token === TOKEN ? "" : " with a wrong token"}`;
  const response = await fetch(`http://${http}${path}`, { method, headers: { authorization: `Bearer ${token}` } });
  const [type] = (response.headers.get("content-type") ?? "").split(";");
  const text = type === "text/event-stream" ? await firstEvent(response) : await response.text();
  const json = /^(?:data: )?([[{].*)$/mu.exec(type === "text/html" ? "" : text)?.[1];
  return [
    `${route} answers ${response.status} ${type}`,
    ...(text.match(/^event: \w+/mu) ?? []).map((name) => `${route} sends ${name}`),
    ...json === undefined ? metricFacts(text) : jsonFacts(`${route} `, JSON.parse(json)),
  ];
}

/** The routes that the help names. Those that change the member come last. */
function routesIn(help: string): (readonly [method: string, path: string])[] {
  const paths = /^Endpoints:[^]*?\n\n/mu.exec(help)![0].replace("NAME", "jobs").match(/(?<= )\/[\w/]*/gu)!;
  const isPost = (path: string): boolean => /resign|cordon/u.test(path);
  const named = paths.includes("/elections/jobs/leader") ? ["/elections/jobs/resign"] : [];
  return [
    ...paths.filter((path) => !isPost(path)).map((path) => ["GET", path] as const),
    ...[...named, ...paths.filter(isPost)].map((path) => ["POST", path] as const),
  ];
}

async function exitFact(project: Project, what: string, args: readonly string[]): Promise<string> {
  return `${what} exits with ${(await runIn(project, [COMMAND, ...args])).code}`;
}

/** Two sidecars, of which one may lead. They take their settings from flags, variables and a file. */
async function sidecarFacts(project: Project, help: Help): Promise<string[]> {
  const [source = "", other = "", http = "", otherHttp = ""] = await freeAddresses(4);
  const offers = help.get("sidecar")!;
  const elections = offers.includes("--elections") ? { elections: ["jobs"] } : {};
  const config = `${project.cwd}/sidecar-${source.split(":")[1]}.yaml`;
  await Deno.writeTextFile(config, JSON.stringify({ peers: [source, other], timeout: "3s", ...elections }));
  const env = { DEMOCRACY_CONFIG: config, DEMOCRACY_RESIGN_TOKEN: TOKEN, DEMOCRACY_SECRET: "0123456789abcdef" };
  const start = (...flags: string[]) => new Running(project, [COMMAND, "sidecar", "--format", "json", ...flags], env);
  await using leader = start("--id", "a", "--source", source, "--http", http, "--ui");
  await using voter = start("--id", "b", "--source", other, "--http", otherHttp, "--eligible", "false");
  const event = async ({ lines }: Running, type: string): Promise<string[]> => {
    const find = () => lines.map((line) => JSON.parse(line)).find((each) => each.type === type);
    await until(`a sidecar prints "${type}"`, () => find() !== undefined, PATIENCE);
    return jsonFacts(`the event ${type} `, find());
  };
  const facts = [...await event(leader, "elected"), ...await event(leader, "added"), ...await event(voter, "leader")];
  const routes = routesIn(offers);
  for (const [, path] of routes.filter(([, path]) => /(?:leader|readyz)$/u.test(path))) {
    const isUp = async () => (await routeFacts(http, "GET", path))[0]!.includes(" 200 ");
    for (const end = performance.now() + PATIENCE; !await isUp() && performance.now() < end;) await sleep(50);
  }
  const status = await runIn(project, [COMMAND, "status", http, "--json"]);
  facts.push(`status exits with ${status.code}`, ...jsonFacts("status --json ", JSON.parse(status.stdout)));
  if (help.has("members")) {
    const flags = ["--config", config, "--secret", env.DEMOCRACY_SECRET, "--witness=false", "--wait=30s", "--json"];
    const { code, stdout } = await runIn(project, [COMMAND, "members", ...flags]);
    facts.push(`members exits with ${code}`, ...jsonFacts("members --json ", JSON.parse(stdout)));
  }
  facts.push(await exitFact(project, "a taken port", ["join", "--source", source, "--peers", other]));
  facts.push(...await routeFacts(http, "POST", "/resign", "wrong"), ...await routeFacts(otherHttp, "HEAD", "/leader"));
  for (const [method, path] of routes) facts.push(...await routeFacts(http, method, path));
  for (const name of ["cordon", "uncordon"].filter((each) => help.has(each))) {
    for (const token of [TOKEN, "wrong"]) {
      facts.push(await exitFact(project, `${name} with ${token}`, [name, http, "--resign-token", token]));
    }
  }
  facts.push(...await event(leader, "resigned"), `SIGTERM ends a sidecar with ${await leader.end("SIGTERM")}`);
  facts.push(...await event(voter, "removed"));
  facts.push(await exitFact(project, "status without a leader", ["status", otherHttp]));
  facts.push(await exitFact(project, "status without an answer", ["status", http]));
  return facts;
}

async function execFacts(project: Project): Promise<string[]> {
  const pace = ["--timeout", "3s", "--grace", "200ms", "--quarantine", "until-idle"];
  const exec = ["exec", "--source", "127.0.0.1:0", "--peers", "", ...pace];
  const { code, stdout } = await runIn(project, [COMMAND, ...exec, "--", "sh", "-c", "env; exit 7"]);
  const facts = [`exec of "exit 7" exits with ${code}`, ...stdout.match(/^DEMOCRACY_\w+/gmu) ?? []];
  const commands = [["sh", "-c", "kill -9 $$"], ["./missing"], ["./package.json"]];
  facts.push(...await Promise.all(commands.map((each) => exitFact(project, `exec ${each}`, [...exec, "--", ...each]))));
  await using once = new Running(project, [COMMAND, ...exec, "--once", "--", "sh", "-c", "echo up; exec sleep 30"]);
  await until("the command runs", () => once.lines.length > 0, PATIENCE);
  once.signal("SIGSTOP");
  // Longer than the lease.
  await sleep(3500);
  return [...facts, `exec --once exits with ${await once.end("SIGCONT")} when it loses the lead`];
}

async function printedFacts(project: Project, subject: string, program: string): Promise<string[]> {
  const { ok, stdout, stderr } = await runIn(project, [program]);
  if (!ok) throw new Error(`${program} should run: ${stderr}`);
  return stdout.trim().split("\n").map((line) => `${subject} ${line}`);
}

async function otherFacts(project: Project, help: Help): Promise<string[]> {
  const manifests = ["manifests", "--name", "app", "--image", "app:1"];
  // Releases without this flag always print that policy, which cancels a namespace's default-deny.
  const policy = help.get("manifests")!.includes("--network-policy") ? ["--network-policy", "open-namespace"] : [];
  const { code, stdout } = await runIn(project, [COMMAND, ...manifests, ...policy]);
  const shared = { source: "127.0.0.1:1", peers: ["127.0.0.1:1"], voters: ["127.0.0.1:1"], format: "json" };
  await Deno.writeTextFile(`${project.cwd}/shared.json`, JSON.stringify(shared));
  const withShared = await runIn(project, [COMMAND, ...manifests, "--config", "shared.json"]);
  return [
    `manifests exits with ${code}`,
    ...(stdout.match(/^kind: \w+$/gmu) ?? []).map((kind) => `manifests prints ${kind}`),
    ...withShared.ok ? ["manifests accepts a member's configuration file"] : [],
    await exitFact(project, "an unknown flag", ["join", "--nonsense"]),
    await exitFact(project, "complete", ["complete", "bash"]),
    ...await printedFacts(project, "instrument", "instruments.mjs"),
    ...await printedFacts(project, "kubernetes()", "pod.mjs"),
  ];
}

/** Returns the facts of a project's package. */
export async function factsOf(project: Project): Promise<Set<string>> {
  const help = await helpOf(project);
  const parts = await Promise.all([sidecarFacts(project, help), execFacts(project), otherFacts(project, help)]);
  return new Set([...helpFacts(help), ...parts.flat()]);
}

/** Returns the facts of any release that do not hold for a project's package. */
export async function lostFacts(project: Project): Promise<string[]> {
  const facts = await factsOf(project);
  return RELEASES.flatMap(({ commit }) => readFixture<string[]>(commit, "command.json")).filter((each) =>
    !facts.has(each)
  );
}
