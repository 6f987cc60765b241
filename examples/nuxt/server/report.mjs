import { setTimeout as sleep } from "node:timers/promises";

// Stands for your own job. A deploy can cut it short, so it must be safe to repeat.
export async function sendReport(at, signal) {
  console.log(`Reporting for ${at.toISOString()}`);
  await sleep(500, undefined, { signal });
}
