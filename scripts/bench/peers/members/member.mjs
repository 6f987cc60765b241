/**
 * Runs one member of any system: `member.mjs KIND SETTINGS`. It polls for leadership every millisecond and prints each
 * change as a JSON line. It reads commands from stdin: `rest` stops polling, and `stop` shuts down gracefully.
 * `throw` and `exit` end the process as a bug would. Some systems also offer `resign`, `status` and `isWhole`.
 *
 * With the setting `sampling`, it polls once in that many ms and prints every answer as the leader. That shows until
 * when it led, however it ends.
 */

import { createRequire } from "node:module";
import process from "node:process";
import { createInterface } from "node:readline";

/** A longer gap between polls, in ms, means that the process was paused. */
const ASLEEP = 500;

const [kind, text] = process.argv.slice(2);
const settings = JSON.parse(text);
const { join } = await import(`./${kind}.mjs`);
const load = settings.packages === undefined ? undefined : createRequire(settings.packages);

function tell(line) {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

const member = await join(settings, load);
let [last, before] = [undefined, Date.now()];

function ask() {
  const at = Date.now();
  const woke = at - before > ASLEEP;
  before = at;
  const answer = member.leads();
  if (answer !== last || woke || (answer && settings.sampling)) tell({ at, leads: answer, woke });
  last = answer;
}

function fail() {
  throw new Error("The benchmark asked for an uncaught error");
}

const asking = setInterval(ask, settings.sampling ?? 1);
ask();
member.onChange?.(ask);
tell({ ready: true, offers: Object.keys(member) });

createInterface({ input: process.stdin }).on("line", async (line) => {
  const { seq, name } = JSON.parse(line);
  if (name === "throw") return setImmediate(fail);
  if (name === "exit") process.exit(1);
  if (name === "status" || name === "isWhole") return tell({ reply: seq, answer: member[name]() });
  const at = Date.now();
  if (name === "rest") clearInterval(asking);
  else await member[name]();
  ask();
  tell({ reply: seq, answer: at });
  if (name === "stop") process.exit(0);
}).on("close", () => process.exit(0));
