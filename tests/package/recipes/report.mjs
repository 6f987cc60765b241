// The job of the recipes. It logs its steps, and does not end while a file tells it to hold on.
import { appendFileSync, existsSync } from "node:fs";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

export function logStep(type, facts = {}) {
  appendFileSync(process.env.STEPS, `${JSON.stringify({ type, pid: process.pid, edition: "first", ...facts })}\n`);
}

export async function sendReport(date, _signal) {
  const at = date.getTime();
  const isHeld = () => existsSync(/* turbopackIgnore: true */ `${process.env.STEPS}.hold`);
  logStep("began", { at });
  if (isHeld()) logStep("held", { at });
  while (isHeld()) await sleep(20);
  logStep("ended", { at });
}
