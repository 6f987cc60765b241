// Registers like a member, and logs what is proved. SIGUSR2 uses up its descriptors, or frees them again.
import { closeSync, openSync } from "node:fs";
import process from "node:process";
import { isMainThread, Worker } from "node:worker_threads";
import { log, settings } from "./log.mjs";
import { witnessOptions } from "./witnesses.mjs";

const held = [];
function toggleDescriptors() {
  if (held.length > 0) {
    for (const descriptor of held.splice(0)) closeSync(descriptor);
    return log("freed");
  }
  log("exhausting");
  try {
    while (true) held.push(openSync("/dev/null"));
  } catch {
    // None is left.
  }
}

const isMain = isMainThread && !import.meta.url.endsWith("?worker");
if (settings.thread !== undefined && isMain) {
  const Thread = settings.thread === "web" ? globalThis.Worker : Worker;
  new Thread(new URL(settings.thread === "web" && "Deno" in globalThis ? "?worker" : "", import.meta.url), {
    type: "module",
  });
} else {
  await (await witnessOptions()).witness[Symbol.for("@polis/democracy/store-traits")]?.traits.attach?.({
    key: "test",
    id: settings.name,
    timeout: 600_000,
    signal: new AbortController().signal,
    warn: (message) => log("warning", { message }),
    onEnds: (ends) => log("ends", { ends }),
    onProvable: () => log("provable"),
  });
  if (isMain) process.on("SIGUSR2", toggleDescriptors);
  setInterval(() => {}, 1000);
  log("ready");
}
