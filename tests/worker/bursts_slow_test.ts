/** Whole members in virtual time, where sending takes time and a receiver's buffer can overflow. */

import { assert, assertEquals } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { LIMITS } from "../../src/base/limits.ts";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { onPlatform } from "../../src/host/platform.ts";
import { Backlog } from "../../src/ipc/backlog.ts";
import { localThread } from "../../src/ipc/port.ts";
import type { LoopCommand, LoopReport } from "../../src/ipc/protocol.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import type { Bind, DatagramHandlers } from "../../src/transport/datagram.ts";
import { serve } from "../../src/worker/serve.ts";
import { BusyClock } from "./busy_clock.ts";

const LARGE = "x".repeat(60_000);
/** The datagrams that a receiver's buffer holds. */
const BUFFER = 200;

/** The ms that one datagram takes its sender, and its receiver. */
interface Costs {
  readonly send: number;
  readonly receive: number;
}

function network(clock: BusyClock, costs: Costs): Bind {
  const sockets = new Map<string, { handlers: DatagramHandlers; freeAt: number }>();
  return (address, handlers) => {
    sockets.set(address, { handlers, freeAt: 0 });
    const send = (bytes: Uint8Array, to: string): void => {
      clock.spend(costs.send);
      const [socket, copy] = [sockets.get(to), new Uint8Array(bytes)];
      if (socket === undefined || socket.freeAt - clock.now() > BUFFER * costs.receive) return;
      socket.freeAt = Math.max(socket.freeAt, clock.now()) + costs.receive;
      clock.after(socket.freeAt - clock.now(), () => socket.handlers.onDatagram(copy, address));
    };
    return Promise.resolve({ address, send, close: () => Promise.resolve(void sockets.delete(address)) });
  };
}

/** With `watched`, each loop takes itself to be in a worker. */
async function cluster(size: number, costs: Costs, options: { timeout?: number } = {}, watched = false) {
  const clock = new BusyClock();
  const bind = network(clock, costs);
  const peers = Array.from({ length: size }, (_, index) => `127.0.0.1:${index + 1}`);
  const [changes, warnings]: string[][] = [[], []];
  const backlogs: Backlog[] = [];
  const ignore = (): void => {};
  const warn = (...line: unknown[]): void => void warnings!.push(JSON.stringify(line));
  const logger = { debug: ignore, info: ignore, warn, error: warn };
  const members = peers.map((source, index) =>
    new Democracy(
      onPlatform({ source, peers, weight: size - index, broadcast: false, logger, stallTimeout: 60_000, ...options }, {
        clock,
        scope: "bursts",
        start: () => {
          const thread = localThread<LoopCommand, LoopReport>((port) => serve(port, bind, clock));
          return {
            ...thread,
            post(command) {
              if (command.type === "start") backlogs.push(new Backlog("outgoing", command.outgoing));
              thread.post(command.type === "start" ? { ...command, watched } : command);
            },
          };
        },
      }),
    )
  );
  const heard = members.map((member) => {
    const numbers: number[] = [];
    member.on("news", ([number]) => numbers.push(number));
    return numbers;
  });
  await clock.pass(4000 + (options.timeout ?? 0));
  assert(members[0]!.isLeader());
  for (const member of members) {
    for (const name of ["resigned", "removed"]) member.on(name, () => changes!.push(name));
  }
  warnings!.length = 0;
  const burst = (from: number, count: number, text = ""): void => {
    for (let number = 0; number < count; number++) members[from]!.send("news", [number, text]);
  };
  const close = async (): Promise<void> => {
    const closed = members.map((member) => member.close());
    await clock.pass(5000);
    await Promise.all(closed);
  };
  return {
    clock,
    members,
    backlogs,
    heard,
    changes: changes!,
    warnings: warnings!,
    burst,
    [Symbol.asyncDispose]: close,
  };
}

for (
  const [name, size, from, count, text, options] of [
    ["the leader's large messages", 3, 0, 30, LARGE, {}],
    ["the leader's small messages, with a secret", 3, 0, 1500, "", { secret: "a secret that is long enough" }],
    ["a follower's messages to nine peers", 10, 1, 400, "", {}],
  ] as const
) {
  Deno.test(`a burst of ${name} takes seconds, arrives in order, and changes nothing`, async () => {
    await using scene = await cluster(size, { send: 0.5, receive: 0.5 }, options);
    scene.burst(from, count, text);
    await scene.clock.pass(4500);
    assertEquals(scene.changes, []);
    assertEquals(scene.heard[2], [...Array(count).keys()]);
  });
}

for (const [name, size, from] of [["leader", 3, 0], ["follower", 2, 1]] as const) {
  Deno.test(`a ${name} that is faster than its receivers slows down for the heartbeats`, async () => {
    await using scene = await cluster(size, { send: 0.1, receive: 1.5 });
    scene.burst(from, 20_000 / (size - 1));
    await scene.clock.pass(8000);
    assertEquals(scene.changes, []);
  });
}

Deno.test("messages beyond the bound are counted and logged once, and those of the jobs still go first", async () => {
  await using scene = await cluster(2, { send: 1, receive: 1 }, { maxPacketSize: 65_000 });
  const [sender, receiver] = scene.members;
  let heardBefore: number | undefined;
  jobHostOf(receiver)!.subscribe(() => heardBefore = scene.heard[1]!.length);
  for (let round = 1; round <= 2; round++) {
    scene.burst(0, 600, LARGE);
    if (round === 1) jobHostOf(sender)!.publish(LARGE);
    await scene.clock.pass(3000);
    const kept = scene.heard[1]!.length / round;
    assertEquals(sender!.stats().dropped.unsent, round * (600 - kept));
    assertEquals(kept, Math.floor(LIMITS.backlogBytes.outgoing / (LARGE.length + 1024 + 14)));
  }
  assert(heardBefore! < 100, `the jobs' message came after ${heardBefore} others`);
  assertEquals(scene.warnings.map((line) => line.includes("(unsent)")), [true]);
});

for (const watched of [true, false]) {
  const where = watched ? "in a worker" : "on the application's thread";
  Deno.test(`a closing leader ${where} hands over, sends what waits for a while, and counts the rest`, async () => {
    for (const [count, isWhole] of [[600, true], [4000, false]] as const) {
      // On the application's thread the clock stands still for the peer too, so it needs more patience.
      await using scene = await cluster(2, { send: 1, receive: 0.5 }, {
        quorum: "none",
        timeout: watched ? 1000 : 4000,
      }, watched);
      let [heardAtElection, isClosed] = [Infinity, false];
      scene.members[1]!.on("elected", () => heardAtElection = scene.heard[1]!.length);
      scene.burst(0, count);
      void scene.members[0]!.close().then(() => isClosed = true);
      await scene.clock.pass(4500);
      const { unsent } = scene.members[0]!.stats().dropped;
      assertEquals([scene.heard[1]!.length + unsent, unsent === 0, isClosed], [count, isWhole, true]);
      assertEquals(scene.backlogs[0]!.bytes, 0, "an exit would wait for these bytes");
      if (watched) assert(heardAtElection < 300, `the successor was elected after ${heardAtElection} messages`);
    }
  });
}

Deno.test("a fake member keeps every message of a burst", async () => {
  await using fake = new FakeDemocracy();
  for (let count = 0; count < 600; count++) fake.send("news", LARGE);
  assertEquals(fake.sent.length, 600);
});
