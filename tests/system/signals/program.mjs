// A program with one of the usual ways to handle a signal. Takes the habit, the signal, the member's kind and a directory.
// It prints "up" when it is ready for the signal, and then what it gets done.
import { writeSync } from "node:fs";
import { createServer } from "node:http";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

const [habit, signal, kind, directory] = process.argv.slice(2);
/** Deno refuses listeners for these. */
const UNCATCHABLE = globalThis.Deno ? ["SIGILL", "SIGFPE", "SIGSEGV"] : [];
const say = (word) => void writeSync(1, `${word}\n`);
const raise = (name = signal, pid = process.pid) => process.kill(pid, name);
const runtimeMethods = () => [
  process.kill,
  globalThis.Deno?.addSignalListener,
  globalThis.Deno?.kill,
  globalThis.Deno?.removeSignalListener,
];
const originals = runtimeMethods();
/** The member cannot tell this from another process's signal. */
const signalFromOutside = (name = signal) => originals[0].call(process, process.pid, name);
// As a server does, this keeps the process running until the program has drained.
const running = setInterval(() => {}, 1000);
const copies = {};
let democracy;
let isWorking = false;

/** The shutdown that the manual asks for. */
async function drain() {
  await democracy?.close();
  await sleep(100);
  say(runtimeMethods().every((method, index) => method === originals[index]) ? "drained" : "a wrapper stays");
  clearInterval(running);
}

/** Such hooks kill child processes and remove files, which the work may still need. */
function hookAfterWork() {
  say(isWorking ? "hook during the work" : "hook");
}

function exitIfAlone(count, name = signal) {
  return () => process.listenerCount(name) === count ? process.exit(7) : say("not alone");
}

/** Sends a request to the server, and resolves once `handle` has it. The answer comes only after the member's close. */
function openRequest() {
  let hasCome, stop;
  const [come, stopping] = [new Promise((go) => hasCome = go), new Promise((go) => stop = go)];
  let answer;
  return {
    handle: () => (hasCome(), stopping.then(() => democracy?.close()).then(() => sleep(100, new Response("answered")))),
    send(port) {
      answer = fetch(`http://127.0.0.1:${port}`, { headers: { connection: "close" } }).then((got) => got.text());
      return come;
    },
    finish: (shutdown) => (stop(), Promise.all([answer.then(say), shutdown]).then(drain)),
  };
}

/** Each habit has a step `before` the member is made, or one `after`, or both. */
const HABITS = {
  "has no listener": {},
  "drains in a listener of on": { after: () => process.on(signal, drain) },
  "drains in a listener of once": { after: () => process.once(signal, drain) },
  "drains in an earlier listener of once": { before: () => process.once(signal, drain) },
  "drains in a prepended listener": { after: () => process.prependOnceListener(signal, drain) },
  "uses its member in an earlier listener": {
    before: () => process.on(signal, () => (democracy?.send("bye"), drain())),
  },
  "replaces all listeners": { after: () => process.removeAllListeners(signal).once(signal, drain) },
  "has removed its listener": { after: () => process.on(signal, drain).off(signal, drain) },
  "has removed and added its listener": {
    after: () => (process.on(signal, drain).off(signal, drain), sleep(0).then(() => process.on(signal, drain))),
  },
  "makes a new member during the close": {
    after: () => democracy?.on("resigned", () => create("@polis/democracy", "late")),
  },
  "has two copies of the library, and drains": {
    after: async () => {
      const other = democracy && await lead("another-copy", "other");
      process.once(signal, () => Promise.resolve(other?.close()).then(drain));
    },
  },
  "has two copies of the library, and raises": {
    after: async () => (democracy && await lead("another-copy", "other"), process.once(signal, () => raise())),
  },
  "gets the signal again after its listener of once": {
    after: () => process.once(signal, () => setTimeout(signalFromOutside)),
  },
  "begins to listen during the close": { after: () => democracy?.on("resigned", () => process.on(signal, drain)) },
  "signals a process group that it does not lead": {
    after: () => process.once(signal, () => Promise.resolve().then(() => raise(signal, -process.pid)).catch(drain)),
  },
  "exits at once": { after: () => process.on(signal, () => process.exit(7)) },
  "raises at once": { after: () => process.once(signal, () => raise()) },
  "raises at once in an earlier listener": { before: () => process.once(signal, () => raise()) },
  "raises later": { after: () => process.once(signal, () => sleep(20).then(() => raise())) },
  "raises after the close": { after: () => process.once(signal, () => drain().then(() => raise())) },
  "raises by number": { after: () => process.once(signal, () => raise(15)) },
  "raises another signal": { after: () => process.once(signal, () => raise("SIGINT")) },
  "removes all listeners and raises": {
    after: () => process.on(signal, () => (process.removeAllListeners(signal), raise())),
  },
  "checks that it lives while it drains": { after: () => process.once(signal, () => (raise(0), drain())) },
  "gets two signals while it drains": {
    after: () => process.on("SIGINT", drain).on(signal, () => signalFromOutside("SIGINT")),
  },
  "exits if its listener of on is alone": { after: () => process.on(signal, exitIfAlone(1)) },
  "exits if its earlier listener of on is alone": { before: () => process.on(signal, exitIfAlone(1)) },
  "exits if its listener of once is alone": { after: () => process.once(signal, exitIfAlone(0)) },
  "closes, and exits if it is alone": {
    after: () =>
      process.on(
        "SIGHUP",
        () => (democracy?.close(), process.on("SIGTERM", exitIfAlone(1, "SIGTERM")).emit("SIGTERM")),
      ),
  },
  "awaits, and exits if it is alone": {
    before: () => process.once(signal, () => Promise.resolve().then(exitIfAlone(0))),
  },
  "uses signal-exit": { before: async () => (await import("signal-exit")).onExit(hookAfterWork) },
  "uses signal-exit 3": { after: async () => (await import("signal-exit3")).default(hookAfterWork) },
  "uses signal-exit, and drains": {
    before: async () => (await import("signal-exit")).onExit(() => {}),
    after: () => process.once(signal, drain),
  },
  "uses signal-exit after a listener that removes itself": {
    async after() {
      process.on(signal, function listener() {
        process.off(signal, listener);
        drain();
      });
      (await import("signal-exit")).onExit(hookAfterWork);
    },
  },
  "drains, and uses when-exit after that": {
    after: async () => (process.once(signal, drain), (await import("when-exit")).default(() => say("hook"))),
  },
  "uses when-exit": { before: async () => (await import("when-exit")).default(() => say("hook")) },
  "uses when-exit, and drains": {
    before: async () => (await import("when-exit")).default(() => say("hook")),
    after: () => process.once(signal, drain),
  },
  "uses close-with-grace": {
    after: async () => (await import("close-with-grace")).default({ delay: false, skip: UNCATCHABLE }, drain),
  },
  "uses Terminus": {
    async after() {
      const { createTerminus } = await import("@godaddy/terminus");
      const server = createServer();
      await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
      createTerminus(server, { signals: ["SIGTERM", "SIGINT"], onSignal: () => Promise.resolve(say("hook")) });
    },
  },
  "uses Nest's shutdown hooks": {
    async after() {
      const [{ Module }, { NestFactory }] = [await import("@nestjs/common"), await import("@nestjs/core")];
      class Application {
        onApplicationShutdown() {
          say("hook");
        }
      }
      Module({})(Application);
      (await NestFactory.createApplicationContext(Application, { logger: false })).enableShutdownHooks(
        globalThis.Deno && [signal],
      );
    },
  },
  "runs in Vite": {
    async before() {
      const server = { host: "127.0.0.1", port: 0, ws: false, watch: null };
      const vite = await import("vite");
      await (await vite.createServer({ root: directory, configFile: false, logLevel: "silent", server })).listen();
    },
  },
  "shuts Deno.serve down": {
    async after() {
      const request = openRequest();
      const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, request.handle);
      Deno.addSignalListener(signal, () => request.finish(server.shutdown()));
      await request.send(server.addr.port);
    },
  },
  "drains in an earlier listener of Deno's": { before: () => Deno.addSignalListener(signal, drain) },
  "drains in a listener of Deno's that removes itself": { after: () => listenOnceInDeno(drain) },
  "drains in an earlier listener of Deno's that removes itself": { before: () => listenOnceInDeno(drain) },
  "removes its listener of Deno's after an await": { after: awaitSignalInDeno },
  "adds a listener of Deno's during the close": {
    after: () => democracy?.on("resigned", () => Deno.addSignalListener(signal, () => {})),
  },
  "drains in a listener of Deno's beside signal-exit": {
    async after() {
      (await import("signal-exit")).onExit(hookAfterWork);
      // signal-exit raises the signal, so it comes twice.
      let draining;
      Deno.addSignalListener(signal, () => draining ??= drain());
    },
  },
  "removes its earlier listener of Deno's after an await": { before: awaitSignalInDeno },
  "calls process.off during the close": { after: () => democracy?.on("resigned", () => process.off(signal, drain)) },
  "has removed an earlier listener of Deno's": {
    before: () => Deno.addSignalListener(signal, drain),
    after: () => Deno.removeSignalListener(signal, drain),
  },
  "raises with Deno.kill in an earlier listener": { before: () => listenOnceInDeno(() => Deno.kill(Deno.pid, signal)) },
  "raises with Deno.kill": { after: () => listenOnceInDeno(() => Deno.kill(Deno.pid, signal)) },
  "stops Bun.serve": {
    async after() {
      const request = openRequest();
      const server = globalThis.Bun.serve({ hostname: "127.0.0.1", port: 0, fetch: request.handle });
      process.on(signal, () => request.finish(server.stop()));
      await request.send(server.port);
    },
  },
};

function awaitSignalInDeno() {
  const { promise, resolve } = Promise.withResolvers();
  Deno.addSignalListener(signal, resolve);
  promise.then(() => (Deno.removeSignalListener(signal, resolve), drain()));
}

function listenOnceInDeno(act) {
  Deno.addSignalListener(signal, function listener() {
    Deno.removeSignalListener(signal, listener);
    act();
  });
}

/** Makes a member with the default `signals`. */
function create(from, cluster) {
  const [{ Democracy }, { local }] = copies[from];
  return new Democracy({ ...local(cluster, { directory }), timeout: 10_000, patience: 60_000 });
}

async function lead(from, cluster) {
  copies[from] = [await import(from), await import(`${from}/witness`)];
  const member = create(from, cluster);
  await member.lead(() => {});
  return member;
}

/** Begins work that takes a moment to end. */
function work() {
  return new Promise((begun) =>
    democracy.whileLeading(async (lead) => {
      isWorking = true;
      begun();
      await new Promise((resolve) => lead.signal.addEventListener("abort", resolve));
      await sleep(100);
      isWorking = false;
    })
  );
}

await HABITS[habit].before?.();
if (kind !== "none") democracy = await lead("@polis/democracy", "app");
if (kind === "working") await work();
await HABITS[habit].after?.();
// The lead's callback has returned by then.
await sleep(0);
say("up");
