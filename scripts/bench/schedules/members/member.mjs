/**
 * Runs one member of a scheduler: `member.mjs KIND SETTINGS`. It answers commands on stdin with JSON lines, and keeps its
 * runs in memory until `tally` asks for them, so that no output delays a burst.
 */

import { createRequire } from "node:module";
import process from "node:process";
import { createInterface } from "node:readline";

const [kind, text] = process.argv.slice(2);
const settings = JSON.parse(text);
const { join } = await import(`./${kind}.mjs`);
const names = Array.from({ length: settings.schedules }, (_, index) => `job-${index}`);
const tally = { runs: [], warnings: [], calls: 0, answers: 0, records: 0, led: 0, elected: 0 };

function tell(line) {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

const commands = {
  ...await join({ ...settings, names }, tally, createRequire(settings.packages)),
  tally: () => tally,
  counts: () => ({ ...tally, runs: tally.runs.length, warnings: tally.warnings.length }),
};
tell({ ready: true });

createInterface({ input: process.stdin }).on("line", async (line) => {
  const { seq, name, ...given } = JSON.parse(line);
  tell({ reply: seq, answer: await commands[name](given) });
}).on("close", () => process.exit(0));
