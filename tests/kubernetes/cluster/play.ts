/**
 * Plays scenes in a cluster, each in its own Kubernetes namespace. Run it as a program in the control plane's network
 * namespace, with the path of a task file as its argument. It prints one JSON line for startup and one for each scene.
 * The images are built while the cluster starts, so their paths arrive later, as a JSON array on standard input.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";
import { Application } from "./application.ts";
import { type ClusterOptions, KubernetesCluster } from "./cluster.ts";
import { judge, type Period, safetyProblems, type Verdict } from "./judge.ts";
import { ClusterNetwork } from "./network.ts";
import type { Scene } from "./scene.ts";
import { SCENES } from "./scenes.ts";
import { INTERVAL, TIMEOUT } from "./timing.ts";

/** The cluster to start and the scenes to play. */
export interface Task {
  readonly cluster: ClusterOptions;
  /** The folder in which the application is installed. */
  readonly application: string;
  /** Names of scenes. */
  readonly scenes: readonly string[];
}

/** A line of output. */
export interface Line {
  /** The name of a scene; undefined for the start of the cluster. */
  readonly scene?: string;
  /** The duration in ms. */
  readonly took: number;
  readonly verdict?: Verdict;
  /** The reasons for a failure, followed by the pods' last events. */
  readonly failure?: string;
}

/** The number of scenes that run at once. They mostly wait. */
const LANES = 4;

/** Plays a scene, and returns the period whose timing counts, if any. */
async function perform(scene: Scene, app: Application, cluster: KubernetesCluster): Promise<Period | undefined> {
  await cluster.schedulable();
  await app.makeNamespace();
  await (scene.start?.(app, cluster) ?? app.apply());
  if (scene.expected === undefined) return undefined;
  await app.settled();
  const from = (await app.leader()).since!;
  await scene.play?.(app, cluster);
  await app.settled();
  // A lease that has lost its quorum takes this long to expire.
  await sleep(TIMEOUT + INTERVAL);
  return { from, to: (await app.leader()).at };
}

async function playScene(scene: Scene, cluster: KubernetesCluster, folder: string): Promise<Line> {
  const begun = performance.now();
  const app = new Application(cluster, `scene${SCENES.indexOf(scene)}`, folder, { lease: true, ...scene.values });
  const errors: string[] = [];
  const note = async (error: unknown): Promise<undefined> => {
    errors.push(String(error), await app.shell("kubectl get pods -o wide; kubectl events | tail").catch(String));
  };
  const period = await perform(scene, app, cluster).catch(note);
  // The logs are complete only once the pods are gone.
  await app.remove().catch(note);
  const events = app.events();
  const verdict = period && scene.expected && judge(events, period, scene.expected);
  const problems = [...safetyProblems(events), ...verdict?.problems ?? [], ...errors];
  const story = events.filter(({ event }) => !["leads", "stall", "request"].includes(event)).slice(-150)
    .map(({ at, pod, event, text = "" }) => `${at} ${pod} ${event} ${text}`);
  const failure = [...problems, ...story, ...cluster.logs.plain(app.namespace)].join("\n");
  await keepEvents(app);
  return { scene: scene.name, took: performance.now() - begun, verdict, ...(problems.length > 0 ? { failure } : {}) };
}

/** Saves the pods' events for debugging if `DEMOCRACY_CLUSTER_EVENTS` names a directory. */
async function keepEvents(app: Application): Promise<void> {
  const folder = Deno.env.get("DEMOCRACY_CLUSTER_EVENTS");
  if (folder === undefined) return;
  await Deno.mkdir(folder, { recursive: true });
  const lines = app.events().map((event) => JSON.stringify(event));
  await Deno.writeTextFile(`${folder}/${app.namespace}.jsonl`, lines.join("\n"));
}

function print(line: Line): void {
  console.log(JSON.stringify(line));
}

async function start(options: ClusterOptions): Promise<KubernetesCluster> {
  const cluster = await KubernetesCluster.start(options, new ClusterNetwork(options.name, options.nodes));
  console.error(`cluster: the nodes ran pods after ${Math.round(performance.now() / 1000)} s`);
  await cluster.takeImages(await new Response(Deno.stdin.readable).json());
  return cluster;
}

async function main(task: Task): Promise<void> {
  const cluster = await start(task.cluster)
    .catch((error) => print({ took: performance.now(), failure: String(error) }));
  if (cluster === undefined) return;
  print({ took: performance.now() });
  const playEach = async (scenes: Iterable<Scene>): Promise<void> => {
    for (const scene of scenes) print(await playScene(scene, cluster, task.application));
  };
  const chosen = SCENES.filter(({ name }) => task.scenes.includes(name));
  const queue = chosen.filter(({ alone }) => !alone).values();
  await Promise.all(Array.from({ length: LANES }, () => playEach(queue)));
  await playEach(chosen.filter(({ alone }) => alone));
}

if (import.meta.main) {
  await main(JSON.parse(await Deno.readTextFile(Deno.args[0] ?? "")));
  // The child processes are killed when the namespaces are cleaned up.
  Deno.exit(0);
}
