// The user's code behind the snippets. It logs its steps, and waits until the test lets it continue.
import { subscribe } from "node:diagnostics_channel";
import { appendFileSync, existsSync } from "node:fs";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

const { pid, env } = process;

export function log(type) {
  appendFileSync(env.STEPS, `${JSON.stringify({ type, pid })}\n`);
}

async function waitAt(gate, signal) {
  log(gate);
  while (!existsSync(`${env.GATES}/${gate}`)) await sleep(20, undefined, { signal });
}

/** Replaces the drain's `sleep`, so that a busy machine cannot make a test miss a phase. */
export const gatedSleep = (ms) => waitAt(`sleep ${ms}`);

export function observe(democracy) {
  subscribe("http.server.request.start", ({ request }) => log(`received ${request.headers["x-kind"]}`));
  if (democracy.isLeader()) log("elected");
  democracy.on("elected", () => log("elected"));
  const timer = setInterval(() => {
    if (!democracy.leader() || Object.keys(democracy.nodes()).length < 2) return;
    clearInterval(timer);
    log("joined");
  }, 20);
}

export const checkOrder = (order, c) => order.kind === "invalid" ? c.text("Invalid", 422) : order;

export async function saveOrder({ kind }, { token, signal }) {
  if (kind === "failing") throw new Error("No stock");
  if (kind.startsWith("slow")) await waitAt(kind, signal);
  return { pid, token };
}
