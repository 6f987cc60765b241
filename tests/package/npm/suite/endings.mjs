import { it } from "node:test";
import { assertHandsOver, describeEndings, describeSignals } from "./ending_scenes.mjs";

const runtime = "Bun" in globalThis ? "Bun" : "Node";

describeEndings(runtime, {});
describeSignals(runtime, {});

it("an exit waits for a slow worker to hand over", () =>
  assertHandsOver("exit", { workerUrl: new URL("./slow_worker.mjs", import.meta.url) }));
