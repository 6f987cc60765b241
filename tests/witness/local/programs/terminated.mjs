// Starts three members in worker threads, and terminates the first before the third starts.
import { once } from "node:events";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import "./disguise.mjs";
import { settings } from "./log.mjs";

async function start(digit) {
  const worker = new Worker(new URL(import.meta.url), { workerData: digit.repeat(16) });
  await once(worker, "message");
  return worker;
}

if (isMainThread) {
  const first = await start("1");
  await start("2");
  await first.terminate();
  await start("3");
} else {
  settings.name = workerData;
  await import("./attached.mjs");
  parentPort.postMessage("ready");
}
