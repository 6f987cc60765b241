// What the tests of this folder share. They run in a project that has the recipes one folder up.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

export const importRecipe = (file) => import(new URL(`../${file}`, import.meta.url).href);

export async function until(what, holds) {
  const end = performance.now() + 60_000;
  while (!await holds()) {
    assert.ok(performance.now() < end, `Timed out waiting until ${what}`);
    await sleep(5);
  }
}

/** Returns the promise's value or error, and fails if it hangs. */
export async function outcomeOf(promise) {
  const outcomes = [];
  promise.catch((error) => error).then((outcome) => outcomes.push(outcome));
  await until("the recipe has ended", () => outcomes.length > 0);
  return outcomes[0];
}

/** An election with one lead. Unlike a member, it shows how the work has ended. */
export class Lead extends AbortController {
  constructor(token = 1) {
    super();
    this.token = token;
  }

  whileLeading(work) {
    return this.ended = work({ token: this.token, signal: this.signal }).catch((error) => error);
  }

  /** Ends the lead, and asserts that the work ends in a way that causes no warning. */
  async handOver() {
    this.abort();
    const error = await outcomeOf(this.ended);
    if (error?.name !== "AbortError") assert.ifError(error);
  }
}

/** Runs `body` with an HTTP server on loopback. */
export async function withServer(body) {
  const sockets = [];
  const server = createServer().on("connection", (socket) => sockets.push(socket));
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    await body(server, `http://127.0.0.1:${server.address().port}`);
  } finally {
    server.close();
    for (const socket of sockets) socket.destroy();
  }
}
