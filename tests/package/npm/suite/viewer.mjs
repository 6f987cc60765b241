// A thread with a view. It answers through shared memory, so the main thread can ask without yielding.
import assert from "node:assert/strict";
import { once } from "node:events";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import { attach } from "@polis/democracy/view";

const [IDLE, ASKED, DONE] = [0, 1, 2];
const PATIENCE = 60_000;

/** Blocks while the cell holds `value`; a late notification may wake a thread early. */
function waitWhile(state, value) {
  while (Atomics.load(state, 0) === value) {
    assert.notEqual(Atomics.wait(state, 0, value, PATIENCE), "timed-out", "the other thread answers");
  }
}

function tell(state, value) {
  Atomics.store(state, 0, value);
  Atomics.notify(state, 0);
}

/** Calls `body` with a function that returns what a thread sees of the election at that moment. */
export async function withViewer(election, body) {
  const memory = new SharedArrayBuffer(32);
  const [state, answer] = [new Int32Array(memory, 0, 1), new Float64Array(memory, 8)];
  const worker = new Worker(new URL(import.meta.url), { workerData: { handle: election.share(), memory } });
  await once(worker, "message");
  try {
    await body(() => {
      tell(state, ASKED);
      waitWhile(state, ASKED);
      return { token: answer[0] || null, isLeader: answer[1] === 1, remaining: answer[2] };
    });
  } finally {
    tell(state, DONE);
    await worker.terminate();
  }
}

/** Blocks this thread until `look()` gives something truthy, and returns it. */
export function blockUntil(look, what) {
  const cell = new Int32Array(new SharedArrayBuffer(4));
  for (const end = performance.now() + PATIENCE; performance.now() < end; Atomics.wait(cell, 0, 0, 5)) {
    const seen = look();
    if (seen) return seen;
  }
  throw new Error(`Timed out after ${PATIENCE} ms waiting for ${what}`);
}

if (!isMainThread) {
  const { handle, memory } = workerData;
  const [state, answer] = [new Int32Array(memory, 0, 1), new Float64Array(memory, 8)];
  const view = attach(handle);
  parentPort.postMessage("attached");
  for (waitWhile(state, IDLE); Atomics.load(state, 0) === ASKED; waitWhile(state, IDLE)) {
    answer.set([view.token ?? 0, Number(view.isLeader()), view.remaining()]);
    tell(state, IDLE);
  }
}
