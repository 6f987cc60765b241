/** The manual's program that connects and returns, among three real processes. A TCP server counts the connections. */

import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { createServer } from "node:net";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { install } from "../../package/releases/projects.ts";
import { freeAddresses } from "../../../support/harness/addresses.ts";
import { Child } from "../../../support/harness/child.ts";
import { parting, Relay } from "../../../support/harness/relay.ts";
import { until } from "../../../support/harness/waiting.ts";

const WAIT = 60_000;
const RUNTIMES = {
  Node: ["node"],
  Deno: [Deno.execPath(), "run", "--quiet", "-A", "--no-config", "--node-modules-dir=manual"],
};

/** It calls the member's methods that its standard input names, and ends only when that input does. */
const PROGRAM = `
import { appendFileSync } from "node:fs";
import net from "node:net";
import { createInterface } from "node:readline";
import { Democracy } from "@polis/democracy";

const { port, ...options } = JSON.parse(process.argv[2]);
const democracy = new Democracy(options);
function connect() {
  appendFileSync("steps", "connect ");
  const socket = net.connect(port, "127.0.0.1").resume();
  socket.write(democracy.id);
  return { end: () => (appendFileSync("steps", "end "), void socket.end()) };
}
${await docBlock("js", "// A set-up that returns its clean-up")}
for await (const method of createInterface({ input: process.stdin })) await democracy[method]();
`;

for (const [runtime, command] of Object.entries(RUNTIMES)) {
  Deno.test(`${runtime}: one replica is connected after a hand-over, a partition and a close`, async () => {
    await using stack = new AsyncDisposableStack();
    const { cwd } = stack.use(await install([]));
    Deno.writeTextFileSync(`${cwd}/replica.mjs`, PROGRAM);
    const connected = new Map();
    const server = createServer((socket) =>
      socket.on("data", (id) => connected.set(socket, Number(id))).on("error", () => {})
        .on("close", () => connected.delete(socket))
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    stack.defer(() => new Promise((resolve) => server.close(resolve)));
    const [sources, relay] = [await freeAddresses(3), stack.adopt(new Relay(), (each) => each.close())];
    const peers = await relay.open(sources);
    // The large drift ends a lease 750 ms before its votes, so that a starved process still stops in time.
    const shared = { peers, port: server.address().port, timeout: 3000, drift: 0.25 };
    const replicas = sources.map((source, id) => {
      const options = JSON.stringify({ ...shared, id: `${id}`, source, advertise: peers[id] });
      return stack.use(new Child([...command, "replica.mjs", options], { cwd }));
    });
    let holder;
    const moves = async (when) => {
      const sole = () => connected.size === 1 ? [...connected.values()][0] : holder;
      await until(`one other replica is connected ${when}`, () => sole() !== holder, WAIT);
      holder = sole();
    };

    await moves("at the start");
    await replicas[holder].say("resign");
    await moves("after a hand-over");
    relay.passes = parting(new Set([holder]));
    await moves("after a partition");
    relay.passes = () => true;
    await replicas[holder].say("close");
    await moves("after a close");
    for (const replica of replicas) await replica.say("close");
    await until("nobody is connected", () => connected.size === 0, WAIT);
    for (const replica of replicas) {
      await replica.closeInput();
      assertEquals((await replica.overWithin(WAIT)).code, 0, replica.stderr);
    }
    assertEquals(Deno.readTextFileSync(`${cwd}/steps`).replaceAll("connect end ", ""), "", "the connections overlap");
  });
}
