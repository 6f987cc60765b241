// Pauses a read and a swap before each of their file operations in turn, while a rival writes and prunes.
import { deepStrictEqual, ok } from "node:assert";
import { AsyncLocalStorage } from "node:async_hooks";
import files from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { log, settings } from "./log.mjs";

const pause = new AsyncLocalStorage();
const paused = new Set();
for (const name of ["link", "open", "readdir", "readFile", "stat", "unlink", "writeFile"]) {
  const original = files[name];
  files[name] = async (...args) => {
    await pause.getStore()?.(name);
    return await original(...args);
  };
}
syncBuiltinESMExports();

const { local } = await import("./package/witness.js");
const { witness } = local("test", { directory: settings.directory });
const { signal } = new AbortController();

/** Appends a letter. The final text therefore shows each swap that took effect. */
async function append(key, letter, count) {
  for (let done = 0; done < count; done++) {
    const text = await witness.read(key, signal);
    ok(await witness.swap(key, text, (text ?? "") + letter, signal), "a paused call must block nobody");
  }
}

/** Returns false if the call has fewer operations than `step`. */
async function check(call, before, during, step) {
  const key = `${call} ${before} ${during} ${step}`;
  await append(key, "a", before);
  const old = "a".repeat(before);
  let steps = 0;
  const outcome = await pause.run(async (name) => {
    if (++steps !== step) return;
    paused.add(name);
    await pause.run(undefined, () => append(key, "b", during));
  }, () => call === "read" ? witness.read(key, signal) : witness.swap(key, old || undefined, `${old}X`, signal));
  if (steps < step) return false;
  const text = await witness.read(key, signal);
  deepStrictEqual(text, old + (outcome === true ? "X" : "") + "b".repeat(during), key);
  if (call === "read") ok([old || undefined, text].includes(outcome), `${key}: read ${outcome}`);
  return true;
}

for (const call of ["read", "swap"]) {
  for (const before of [0, 1, 2]) {
    for (const during of [1, 3]) for (let step = 1; await check(call, before, during, step); step++);
  }
}
log("ready", { message: [...paused].sort().join(" ") });
