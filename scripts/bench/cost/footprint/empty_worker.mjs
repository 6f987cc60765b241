// The baseline for an election thread: a worker with a bound socket.
const { getBuiltinModule } = globalThis.process;
const parent = "Deno" in globalThis ? globalThis : getBuiltinModule("node:worker_threads").parentPort;
const lookup = (host, _options, answer) => answer(null, host, 4);

getBuiltinModule("node:dgram").createSocket({ type: "udp4", lookup }).bind(0, "127.0.0.1", () => parent.postMessage(0));
