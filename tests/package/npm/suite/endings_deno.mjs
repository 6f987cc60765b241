// The members run the sources in Deno, so the runtime of the test makes no difference.
import process from "node:process";
import { describeEndings, describeSignals } from "./ending_scenes.mjs";

const start = {
  program: process.env.POLIS_DENO,
  args: ["run", "-A", "--quiet", "--no-prompt", "--config", process.env.POLIS_CONFIG],
  env: { DEMOCRACY_MODULE: process.env.POLIS_SOURCE, NO_COLOR: "1" },
};

describeEndings("Deno", start);
describeSignals("Deno", start);
