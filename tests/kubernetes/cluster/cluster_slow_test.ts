/**
 * Runs the application in a whole cluster on one machine: the control plane, CoreDNS and three nodes. Each node has its
 * own kubelet with the `cgroupfs` driver, containerd and network namespace.
 *
 * Each scene applies the generated manifests in its own `restricted` namespace, and disrupts the application or runs
 * the documented commands. Each pod samples `isLeader()` every 20 ms, and reads the machine's clock before and after.
 * A scene fails if:
 *
 * - Two pods lead at once, or a token does not grow.
 * - A lease expires without a fault, or the lead leaves a pod that has not ended.
 * - Nobody leads for longer than the scene expects; see `scene.ts` and `witness_scenes.ts`. Pods measure their stalls
 *   and the minting of tokens, and that time does not count.
 *
 * The last two rules are waived after a pod has stalled for half a `timeout`, and the output says so.
 */

import { assert, assertEquals } from "@std/assert";
import { NPM_IMPORTS, ROOT } from "../../../support/base/process.ts";
import { table } from "../../../support/harness/table.ts";
import { UnavailableError } from "../../../support/kubernetes/unavailable_error.ts";
import { IS_FULL_RUN } from "../../../support/base/full_run.ts";
import { Ground } from "./ground.ts";
import { HTTP_EXAMPLE_SCENE } from "./http_example_scene.ts";
import { APPLICATION, makeImages, makePauseImage } from "./images.ts";
import type { Line, Task } from "./play.ts";
import { ensurePrograms, type Programs } from "../../../support/kubernetes/cluster_programs.ts";
import { chosenScenes } from "./scenes.ts";

const NODES = [1, 2, 3];
/** `short`, `all` or part of a scene's name. */
const ASKED = Deno.env.get("DEMOCRACY_SCENES");
const SCENES = chosenScenes(ASKED || (IS_FULL_RUN ? "all" : "short")).map(({ name }) => name);
/** In ms: 15 minutes for the images and the start, and two for each scene. */
const TIME_LIMIT = (15 + 2 * SCENES.length) * 60_000;

async function timed<Value>(what: string, work: () => Promise<Value>): Promise<Value> {
  const begun = performance.now();
  const value = await work();
  console.log(`cluster: ${what} took ${Math.round((performance.now() - begun) / 1000)} s`);
  return value;
}

/** Runs the program in the control plane's namespace, builds the images meanwhile, and yields its output lines. */
async function* play(ground: Ground, task: Task, build: () => Promise<readonly string[]>): AsyncGenerator<Line> {
  const file = `${ground.folder}/task.json`;
  await Deno.writeTextFile(file, JSON.stringify(task));
  const child = new Deno.Command("nsenter", {
    args: [
      `--net=/run/netns/${ground.network.control}`,
      ...[
        Deno.execPath(),
        "run",
        "-A",
        "--no-check",
        "--quiet",
        NPM_IMPORTS,
        `${ROOT}/tests/kubernetes/cluster/play.ts`,
        file,
      ],
    ],
    cwd: ROOT,
    env: { NO_PROXY: "*", no_proxy: "*" },
    stdin: "piped",
    stdout: "piped",
    stderr: "inherit",
  }).spawn();
  const images = await timed("the images", build);
  // If the cluster did not start, the program has ended, and its output says why.
  await new Blob([JSON.stringify(images)]).stream().pipeTo(child.stdin).catch(() => {});
  let rest = "";
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) yield JSON.parse(line);
  }
  await child.status;
}

function printResults(lines: readonly Line[]): void {
  const rows = lines.map(({ scene = "the images and the start", verdict, took }) => [
    scene,
    verdict?.gaps.map(({ ms, lost }) => `${ms} (${lost})`).join(", ") ?? "",
    String(verdict?.moves ?? ""),
    String(Math.round(took / 1000)),
  ]);
  const head = ["scene", "gaps in ms (lost to stalls and the Lease)", "moves", "s"];
  const excused = lines.flatMap(({ scene, verdict }) =>
    verdict?.excused.map((text) => `${scene}: after a long stall, ${text}`) ?? []
  );
  console.log(["", ...table(head, rows), ...excused, ""].join("\n"));
}

async function playAll(ground: Ground, programs: Programs, { step }: Deno.TestContext): Promise<void> {
  const folder = `${ground.memory}/images`;
  const pause = await makePauseImage(folder, programs.pause);
  const cluster = { name: ground.name, folder: ground.memory, nodes: NODES, programs, pause };
  const task = { cluster, application: `${folder}/${APPLICATION}`, scenes: SCENES };
  const lines: Line[] = [];
  const withHttpExample = SCENES.includes(HTTP_EXAMPLE_SCENE.name);
  const withDeno = SCENES.some((name) => name.includes("Deno"));
  for await (const line of play(ground, task, () => makeImages(folder, { withHttpExample, withDeno }))) {
    lines.push(line);
    if (line.scene !== undefined) await step(line.scene, () => assert(line.failure === undefined, line.failure));
  }
  if (lines[0]?.failure !== undefined) throw new Error(`The cluster does not start: ${lines[0].failure}`);
  printResults(lines);
  assertEquals(lines.slice(1).map(({ scene }) => scene).sort(), SCENES.toSorted(), "every scene should report");
}

assert(SCENES.length > 0, `DEMOCRACY_SCENES should be short, all or part of a scene's name, got "${ASKED}"`);
const programs = await ensurePrograms((line) => console.log(`cluster: ${line}`)).catch((error) => {
  // Scenes that were requested explicitly must run.
  if (!(error instanceof UnavailableError) || ASKED) throw error;
  return error;
});

if (programs instanceof UnavailableError) {
  Deno.test(`a cluster with kubelets (skipped: ${programs.message.split("\n")[0]})`, { ignore: true }, () => {});
} else {
  Deno.test("a cluster with kubelets", { timeout: TIME_LIMIT }, async (t) => {
    const ground = await Ground.take(NODES);
    await playAll(ground, programs, t).finally(() => timed("the clean-up", () => ground.giveBack()));
  });
}
