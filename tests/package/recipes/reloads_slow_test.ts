/** The start-up hooks of the frameworks' examples, when a development server calls them for several edits at once. */

import { assertEquals } from "@std/assert";
import { ROOT } from "../../../support/base/process.ts";
import { Project } from "./project.ts";

const HOOKS = [
  ["sveltekit/src/hooks.server.js", "init"],
  // Its plugin catches a `ClosedError`.
  ["nuxt/server/join.mjs", "join", true],
  ["next/join.ts", "join"],
];

const OPTIONS = `
import { local } from "@polis/democracy/witness";
export const options = () => local("edits");`;

/** Each call of the hook stands for an edit. The last three come while the first member's job is still running. */
const server = (name, mayReject) => `
import { ClosedError } from "@polis/democracy";
import { ${name} as hook } from "./hook.mjs";

process.env.NODE_ENV = "development";
const members = [];
Object.defineProperty(globalThis, "democracy", { get: () => members.at(-1), set: (member) => members.push(member) });
const nextReport = () => new Promise((begun) => globalThis.report = () => new Promise((end) => begun(end)));

const first = nextReport();
await hook();
const endReport = await first;
const second = nextReport();
const edits = [1, 2, 3].map(() => hook().catch((error) => {
  if (!(error instanceof ClosedError) || ${!mayReject}) throw error;
}));
endReport();
await Promise.all(edits);
await second;
const isOpen = (member) => {
  try {
    return Boolean(member.election("probe"));
  } catch {
    return false;
  }
};
console.log(JSON.stringify(members.map(isOpen)));
process.exit();`;

Deno.test("after edits that overlap, only the last one's member is open, and runs the job", async ({ step }) => {
  await using project = new Project();
  await project.install(["typescript"]);
  project.write("env.mjs", "export const building = false, dev = true;");
  project.write("options.mjs", OPTIONS);
  project.write("report.mjs", "export const sendReport = () => globalThis.report();");
  for (const [path, name, mayReject] of HOOKS) {
    await step(path, async () => {
      await project.reset();
      project.write("hook.mts", Deno.readTextFileSync(`${ROOT}/examples/${path}`).replace("$app/env", "./env.mjs"));
      await project.node("node_modules/typescript/bin/tsc", "--noCheck", "--target", "esnext", "hook.mts");
      project.write("server.mjs", server(name, mayReject));
      assertEquals((await project.node("server.mjs")).match(/^\[[a-z,]+\]$/mu)?.[0], "[false,false,false,true]");
    });
  }
});
