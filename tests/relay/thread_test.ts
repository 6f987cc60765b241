/** When a witness's thread may fetch a member's first record. */

import { assertEquals, assertMatch } from "@std/assert";
import { homedir } from "node:os";
import { join } from "node:path";
import { traitsOf } from "../../src/contracts/store_traits.ts";
import { podWitness } from "../../src/kubernetes/pod_witness.ts";
import { WitnessThread } from "../../src/relay/main/thread.ts";
import { localWitness } from "../../src/witness/local.ts";

/** Connects a worker, and returns what it is told. */
function toldBy(thread) {
  const told = [];
  thread.locate()({ post: (command) => told.push(command) });
  return told;
}

Deno.test("a thread counts as reaching the same store only if its witness says so", () => {
  const isSame = (options?) => toldBy(new WitnessThread(() => "entry", {}, options))[0].isSameStore;
  assertEquals([isSame(), isSame({ isSameStore: true })], [false, true]);
});

Deno.test("the workers hear of each change of the main thread's destination", () => {
  const thread = new WitnessThread(() => "entry", {});
  thread.noteDestination("a");
  const told = toldBy(thread);
  for (const destination of ["a", "b", undefined]) thread.noteDestination(destination);
  assertEquals(told.slice(1).map(({ destination }) => destination), ["a", "b", undefined]);
});

Deno.test("the thread of local() gets the main thread's directory", async () => {
  const { thread, attach } = traitsOf(localWitness({ isOutlived: false }));
  // A member that has closed already writes nothing.
  await attach({ key: "test", signal: AbortSignal.abort(), warn() {} });
  assertEquals(toldBy(thread)[0].recipe.store, { directory: join(homedir(), ".local/state/democracy") });
});

Deno.test("a pod's thread gets the main thread's server, and no first record beside a former lock", () => {
  const environment = { KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: "1" };
  const [plain, locked] = [undefined, "lease/old"].map((formerLock) => {
    const { witness } = podWitness({ witness: true, formerLock }, environment, {
      name: "app",
      namespace: "shop",
      environment,
    });
    return toldBy(traitsOf(witness).thread)[0];
  });
  assertEquals([plain.recipe.store.server, plain.isSameStore, locked.isSameStore], [
    "https://127.0.0.1:1/",
    true,
    false,
  ]);
});

Deno.test("a thread makes no call for a member whose main thread has reached another destination", async () => {
  const source = `
    import { serveWitness } from ${JSON.stringify(import.meta.resolve("../../src/relay/thread/serve.ts"))};
    serveWitness(() => ({ findDestination: async () => "here", read: async () => "record" }));
  `;
  const worker = new Worker(`data:text/javascript,${encodeURIComponent(source)}`, { type: "module" });
  const ask = (request) =>
    new Promise((resolve) => {
      worker.onmessage = ({ data }) => resolve(data.answer);
      worker.postMessage({ guest: 1, request });
    });
  try {
    worker.postMessage({ store: {} });
    await ask({ type: "join", cluster: "shop", timeout: 60_000 });
    assertMatch((await ask({ type: "witness", destination: "there" })).error, /another address or database/u);
    assertEquals((await ask({ type: "witness", destination: "here" })).text, "record");
  } finally {
    worker.terminate();
  }
});
