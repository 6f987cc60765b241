/** Runs the consumers in the oldest version of Node that the package's `engines` allows. */

import { assertEquals } from "@std/assert";
import manifest from "../../../package.json" with { type: "json" };
import { capture } from "../../../support/base/process.ts";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../support/base/runtimes.ts";
import { consumerBreaks, CONSUMERS, consumersProject } from "./compile.ts";

const LATE_READ = `
  import { setTimeout as sleep } from "node:timers/promises";
  import { onLeader } from "@polis/democracy/http";
  import { FakeDemocracy } from "@polis/democracy/testing";
  const member = new FakeDemocracy();
  await member.elect();
  const response = await onLeader(member, () => new Response("saved"))(new Request("http://app.example/", { method: "POST" }));
  for (let round = 0; round < 3; round++) await sleep(20).then(() => gc());
  console.log(await response.text());`;

const version = `${/\d+/u.exec(manifest.engines.node)}.0`;

Deno.test(`the consumers run in Node ${version}.0`, async () => {
  using project = await consumersProject();
  const { program } = await fetchRuntime("Node", `${version}.0`, OUTPUT);
  assertEquals(await consumerBreaks({ cwd: project.cwd, node: program }, CONSUMERS), []);
});

Deno.test(`in Node ${version}.0, the response to a write outlives a garbage collection`, async () => {
  using project = await consumersProject();
  const { program } = await fetchRuntime("Node", `${version}.0`, OUTPUT);
  const args = ["--expose-gc", "--input-type=module", "--eval", LATE_READ];
  const { stdout, stderr } = await capture(program, args, { cwd: project.cwd });
  assertEquals(stdout, "saved\n", stderr);
});
