import { describeEndings } from "./ending_scenes.mjs";

describeEndings("Bun" in globalThis ? "Bun" : "Node", {});
