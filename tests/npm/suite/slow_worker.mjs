// A worker that gets to each `close` late, as on a machine without spare CPU time.
import { createRequire } from "node:module";
import { parentPort } from "node:worker_threads";

parentPort.on("message", ({ type }) => {
  if (type === "close") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
});
// The loop must listen second, but before the first message arrives.
createRequire(import.meta.url)("@polis/democracy/worker");
