/** A worker that elects nobody. It only sends `rate` datagrams per second to its peers, and receives theirs. */

import { Buffer } from "node:buffer";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";

/** About the size of a heartbeat. */
const DATAGRAM = Buffer.alloc(110);

export async function join(settings) {
  await once(new Worker(new URL(import.meta.url), { workerData: settings }), "message");
  return { leads: () => settings.index === 0 };
}

async function work({ index, ports, interval, rate }) {
  const socket = createSocket("udp4").on("message", () => {});
  socket.bind(ports[index], "127.0.0.1");
  await once(socket, "listening");
  // Deno allocates this much for each datagram. The library lowers it too.
  if ("Deno" in globalThis) socket.setRecvBufferSize(16_384);
  let [owed, sent] = [0, 0];
  // Like members, all workers beat at multiples of the interval on the wall clock.
  let due = Date.now() - Date.now() % interval;
  const beat = () => {
    for (owed += rate * interval / 1000; owed >= 1; owed--) {
      socket.send(DATAGRAM, ports[(index + 1 + sent++ % (ports.length - 1)) % ports.length], "127.0.0.1");
    }
    due += interval;
    setTimeout(beat, Math.max(0, due - Date.now()));
  };
  beat();
  parentPort.postMessage("ready");
}

if (!isMainThread) await work(workerData);
