// The file that all programs of a test append their events to.
import { appendFileSync } from "node:fs";
import process from "node:process";

export const settings = JSON.parse(process.env.SETTINGS);

/** Tells apart the threads and the restarts of one process. */
const run = crypto.randomUUID();

export function log(type, facts = {}) {
  const event = { type, run, name: settings.name, pid: process.pid, at: Date.now(), ...facts };
  appendFileSync(settings.log, `${JSON.stringify(event)}\n`);
}
