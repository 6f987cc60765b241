/** What the exits of real replicas ask of their store. */

import { assert, assertEquals } from "@std/assert";
import { install, Running } from "../../package/releases/projects.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { until } from "../../../support/harness/waiting.ts";
import { recordIn } from "./records.ts";

const project = await install([]);
addEventListener("unload", () => project[Symbol.dispose]());
Deno.copyFileSync(new URL("replica.mjs", import.meta.url), `${project.cwd}/replica.mjs`);

async function withReplicas(use) {
  await using stack = new AsyncDisposableStack();
  const directory = `${stack.use(temporaryFolder()).cwd}/state`;
  const replicas = [1, 2, 3].map(() => stack.use(new Running(project, ["replica.mjs", directory])));
  await until("all have settled", () => replicas.every(({ lines }) => lines.includes("settled")), 90_000);
  // The store has a version before its writer knows it. Until then, that replica counts on the outgoing set too.
  const isKnown = () => {
    const { sets, version } = recordIn(directory) ?? {};
    return sets?.length === 1 && replicas.every(({ lines }) => lines.at(-1) === `version ${version}`);
  };
  await until("all know that one set is left", isKnown, 30_000, 100);
  await use(replicas, directory);
}

async function assertExitsOnSigterm(replica) {
  replica.signal("SIGTERM");
  const status = await replica.over;
  assertEquals(status.code, 7, replica.stderr);
}

Deno.test("one of three replicas exits without its store", () =>
  withReplicas(async ([first], directory) => {
    Deno.renameSync(directory, `${directory}-away`);
    await assertExitsOnSigterm(first);
    assert(!first.stderr.includes("exits before close"), first.stderr);
  }));

Deno.test("replicas that exit together record enough ends for their successors", () =>
  withReplicas(async (replicas, directory) => {
    await Promise.all(replicas.map(assertExitsOnSigterm));
    const { sets, ended } = recordIn(directory);
    const hasLapsed = ({ voters }) => 2 * voters.filter(({ boot }) => ended.includes(boot)).length >= voters.length;
    assert(sets.every(hasLapsed), JSON.stringify({ sets, ended }));
  }));
