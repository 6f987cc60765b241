// Serves a page with buttons from Deno or Bun. Each path has a fake member with the job "a", whose runs last until the
// test ends them. GET /PATH/STEP?value=JSON takes a step, and answers with the number of runs so far.

import { schedule } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";
import { page } from "@polis/democracy/ui";

const logger = { debug() {}, info() {}, warn() {}, error() {} };
const scenes = new Map();

function sceneWith({ pattern, ...options }) {
  const fake = new FakeDemocracy({ id: "web-1", logger });
  const runs = [];
  schedule(fake, "a", pattern, ({ signal }) => {
    const run = Promise.withResolvers();
    runs.push(run);
    signal.addEventListener("abort", run.resolve);
    return run.promise;
  }, options);
  return {
    runs,
    handler: page(fake, { actions: true }),
    advance: (ms) => fake.advance(ms),
    fail: (thrown) => runs.at(-1).reject(thrown),
    succeed: () => runs.at(-1).resolve(),
    elect: () => fake.elect(),
  };
}

async function answer(request) {
  const { pathname, searchParams } = new URL(request.url);
  const [, path, step] = pathname.split("/");
  if (step === undefined) return await scenes.get(path)?.handler(request) ?? new Response(null, { status: 404 });
  const value = JSON.parse(searchParams.get("value"));
  if (step === "declare") await scenes.getOrInsert(path, sceneWith(value)).elect();
  else await scenes.get(path)[step](value);
  return Response.json(scenes.get(path).runs.length);
}

const address = { hostname: "127.0.0.1", port: 0 };
const { port } = globalThis.Bun?.serve({ ...address, fetch: answer }) ?? Deno.serve(address, answer).addr;
console.log(`port ${port}`);
