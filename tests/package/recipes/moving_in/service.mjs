/** The work that every release of a service has. The order of the log's lines shows who worked when. */

import { appendFileSync } from "node:fs";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

export function log(type, at) {
  appendFileSync(process.env.STEPS, `${JSON.stringify({ type, at, pid: process.pid })}\n`);
}

export async function sendReport(at) {
  log("began", Number(at));
  await sleep(200);
  log("ended");
}

export async function relay(signal) {
  if (signal.aborted) return;
  log("began");
  while (!signal.aborted) await sleep(200);
  log("ended");
}
