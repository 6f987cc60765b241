// A member program for Node and Deno. It prints events as JSON lines and reads commands from standard input. When the
// input ends, it closes the member and must then exit on its own.
import { once } from "node:events";
import process from "node:process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const { Democracy } = await import(process.env.DEMOCRACY_MODULE ?? "@polis/democracy");
const say = (line) => process.stdout.write(`${JSON.stringify(line)}\n`);

const democracy = new Democracy(JSON.parse(process.argv[2]));
democracy.on("leader", (leader) => say({ type: "leader", id: leader?.id ?? null }));
democracy.on("elected", ({ id, token }) => say({ type: "elected", id, token }));
democracy.on("resigned", ({ id, token, reason }) => say({ type: "resigned", id, token, reason }));
democracy.on("ciao", (data) => say({ type: "ciao", data }));
// Terminates the process in the given way. Nothing catches these errors.
function die(way) {
  const dies = {
    exception: () => {
      throw new Error("boom");
    },
    rejection: () => void Promise.reject(new Error("boom")),
    exit: () => process.exit(7),
    "exception while closing": () =>
      democracy.lead(() => new Promise(() => setTimeout(() => (democracy.close(), die("exception")), 0))),
  };
  setTimeout(dies[way], 0);
}

// Work and a signal handler that both take a while. The handler ends the process after the member has closed.
function drain(method) {
  const closed = democracy.lead(async ({ signal }) => {
    await once(signal, "abort");
    await sleep(20);
    say({ type: "drained", resigned });
  }).then(() => democracy.close());
  let resigned = false;
  democracy.on("resigned", () => resigned = true);
  process[method]("SIGTERM", () => closed.then(() => sleep(200)).then(() => process.exit(3)));
  say({ type: "working" });
}

// Work that never ends, and a listener like that of signal-exit, which ends the process only if it is alone.
function stick() {
  globalThis[Symbol.for("signal-exit emitter")] = { count: 1 };
  process.on("SIGINT", () => {});
  void democracy.lead(() => new Promise(() => say({ type: "working" })));
}

// Work that closes its own member, after its asynchronous context has passed a timer.
function closeFromWork() {
  void democracy.lead(() => sleep(1).then(async () => await democracy.close())).then(() => process.exit(4));
}

function status() {
  const candidates = Object.values(democracy.nodes()).filter(({ eligible }) => eligible).length;
  return { leading: democracy.isLeader(), token: democracy.token, ready: democracy.isReady(), candidates };
}

// Bun keeps running after an exception while a module is still loading, so avoid top-level await here.
async function main() {
  await democracy.ready;
  say({ type: "ready" });
  for await (const line of createInterface({ input: process.stdin })) {
    if (line === "resign") democracy.resign();
    if (line.startsWith("die ")) die(line.slice("die ".length));
    if (line === "stand") await democracy.update({ eligible: true });
    if (line.startsWith("drain ")) drain(line.slice("drain ".length));
    if (line === "stick") stick();
    if (line === "close from work") closeFromWork();
    if (line === "status") say({ type: "status", ...status() });
    if (line.startsWith("send ")) democracy.send("ciao", line.slice("send ".length));
  }
  await democracy.close();
  say({ type: "closed" });
}

main();
