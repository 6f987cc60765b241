// A worker that handles each `close` late, as on an overloaded machine.
import { createRequire } from "node:module";
import { parentPort } from "node:worker_threads";

parentPort.on("message", ({ type }) => {
  if (type === "close") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
});
// The loop must listen second, but before the first message arrives.
createRequire(import.meta.url)("@polis/democracy/worker");
