// Plays a role, and prints its usage twice: when it is ready, and `stay` ms later. It has no static imports, because
// they would move a part of the library's cost into the idle process.
const { process } = globalThis;
const { role, library, peers = [], stay } = JSON.parse(process.argv[2]);

async function join(options) {
  const { Democracy } = await import(library);
  return new Democracy({ peers, quarantine: "until-idle", ...options });
}

const ROLES = {
  idle() {},
  worker: () =>
    new Promise((resolve) => {
      const url = new URL("./empty_worker.mjs", import.meta.url);
      if ("Deno" in globalThis) new Worker(url, { type: "module" }).onmessage = resolve;
      else new (process.getBuiltinModule("node:worker_threads").Worker)(url).on("message", resolve);
    }),
  leader: async () => (await join({ source: peers[0] ?? "127.0.0.1:0" })).lead(() => {}),
  async voters() {
    for (const source of peers.slice(1)) await (await join({ source, eligible: false, isolation: "none" })).ready;
  },
};

// The rest of the resident set is the runtime's executable, which all its processes share.
function privateMemory() {
  if (process.platform !== "linux") return undefined;
  const read = globalThis.Deno?.readTextFileSync ?? process.getBuiltinModule("node:fs").readFileSync;
  return /RssAnon:\s*(\d+)/.exec(read("/proc/self/status"))[1] / 1024;
}

function report() {
  const { user, system } = process.cpuUsage();
  const memory = process.memoryUsage.rss() / 2 ** 20;
  console.log(JSON.stringify({ cpu: (user + system) / 1000, memory, private: privateMemory() }));
}

await ROLES[role]();
report();
setTimeout(() => {
  report();
  process.exit();
}, stay);
