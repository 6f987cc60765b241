/** Runs one replica with idle schedules and shards: `member.mjs SETTINGS`. It speaks the lines that `Rival` reads. */

import { createRequire } from "node:module";
import process from "node:process";
import { createInterface } from "node:readline";

/** How long a busy main thread works without yielding, in ms. */
const CHUNK = 50;

const { module, witnesses, packages, url, schedules, shards } = JSON.parse(process.argv[2]);
const { Democracy } = await import(module);
const { postgres } = await import(witnesses);
const { schedule } = await import(new URL("jobs.js", module));

const tell = (line) => process.stdout.write(`${JSON.stringify(line)}\n`);
const witness = postgres(url, { driver: createRequire(packages)("pg"), proofs: false });
const logger = { debug() {}, info() {}, warn() {}, error() {} };
const democracy = new Democracy({ cluster: "bench", source: "127.0.0.1:0", witness, logger });
for (let index = 0; index < schedules; index++) schedule(democracy, `job-${index}`, "0 3 29 2 *", () => {});
const spread = democracy.spread(Array.from({ length: shards }, (_, index) => `shard-${index}`), { start() {} });
democracy.on("elected", () => tell({ at: Date.now(), leads: true }));
democracy.on("resigned", () => tell({ at: Date.now(), leads: false }));
await democracy.ready;
tell({ ready: true });

function work() {
  for (const end = performance.now() + CHUNK; performance.now() < end;);
}

const commands = {
  status: () => ({ sent: democracy.stats().sent, shards: spread.owned().length }),
  work: () => void setInterval(work, CHUNK),
};
createInterface({ input: process.stdin }).on("line", (line) => {
  const { seq, name } = JSON.parse(line);
  tell({ reply: seq, answer: commands[name]() });
}).on("close", () => process.exit(0));
