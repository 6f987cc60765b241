import { it } from "node:test";
import { assertHandsOver, describeEndings } from "./ending_scenes.mjs";

describeEndings("Bun" in globalThis ? "Bun" : "Node", {});

it("an exit waits for a slow worker to hand over", () =>
  assertHandsOver("exit", { workerUrl: new URL("./slow_worker.mjs", import.meta.url) }));
