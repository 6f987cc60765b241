/** When an exiting voter writes to the store, and which latches it opens for the application's thread. */

import { assertEquals } from "@std/assert";
import { Latch } from "../../src/ipc/latch.ts";
import { recordExit } from "../../src/relay/worker/exit.ts";

const ALL = ["mayLeave", "mayExit", "recorded"];

/** Begins the exit of the voter "a" at time 1000. The voters `heard` are alive, and last acked a ping at 999. */
function exiting({ heard = [], writes = [], hasRuns = writes.length > 0 } = {}) {
  const context = { now: 1000, config: { boot: "a", timeout: 1000 } };
  const record = { sets: [{ voters: [..."abc"].map((boot) => ({ boot })) }], ended: [] };
  const peers = heard.map((boot) => ({ boot, alive: true, lastHeardBy: 1000 }));
  const statuses = new Map(peers.map((peer) => [peer, { boot: peer.boot, stayedAt: 999 }]));
  const witness = {
    context,
    statuses,
    recorded: { record, ended: new Set() },
    ownEnds: new Set(),
    election: { lease: { proposer: { candidacies: new Map() } }, named: { candidates: 0 } },
    membership: { byBoot: new Map(peers.map((peer) => [peer.boot, peer])), orders: { credible: new Set(peers) } },
  };
  const latches = Object.fromEntries(ALL.map((name) => [name, new Latch()]));
  const exit = { member: { witness, context }, record, statuses, pings: 0, calls: [], timers: [], isOver: false };
  const buffers = Object.fromEntries(ALL.map((name) => [name, latches[name].buffer]));
  const review = recordExit({ writes, hasRuns, ...buffers }, {
    member: exit.member,
    route: { exit: (writes, answer) => exit.calls.push({ writes, answer }) },
    clock: { after: (ms, run) => exit.timers.push({ ms, run }) },
    isOver: () => exit.isOver,
    pingVoters: () => exit.pings++,
  });
  /** Reviews the exit, and returns the names of the open latches. */
  exit.open = () => (review(), ALL.filter((name) => latches[name].wait(0)));
  exit.ack = () => statuses.forEach((status) => status.stayedAt = 1000);
  return exit;
}

Deno.test("without a staying majority, the exit waits for the recorded end and then for the departure", () => {
  const exit = exiting({ heard: ["b"] });
  assertEquals([exit.open(), exit.open(), exit.pings, exit.calls.length], [[], [], 0, 1]);
  exit.record.ended.push("a");
  assertEquals(exit.open(), ["mayLeave"]);
  exit.member.closing = { departure: {} };
  assertEquals(exit.open(), ALL);
});

Deno.test("fresh acks of a majority replace the write", () => {
  const exit = exiting({ heard: ["b", "c"] });
  assertEquals([exit.open(), exit.pings], [[], 1]);
  exit.ack();
  assertEquals([exit.open(), exit.calls], [ALL, []]);
});

Deno.test("after 100 ms without acks the store is asked, and late acks still count if it fails", () => {
  const exit = exiting({ heard: ["b", "c"] });
  assertEquals([exit.open(), exit.calls.length, exit.timers[0].ms], [[], 0, 100]);
  exit.timers[0].run();
  exit.calls[0].answer(false);
  assertEquals(exit.open(), []);
  exit.ack();
  assertEquals(exit.open(), ALL);
});

Deno.test("a running job's last write is awaited, whoever stays", () => {
  const exit = exiting({ heard: ["b", "c"], writes: ["lease"] });
  exit.ack();
  exit.record.ended.push("a");
  assertEquals([exit.open(), exit.pings, exit.calls[0].writes], [[], 0, ["lease"]]);
  exit.calls[0].answer(true);
  assertEquals(exit.open(), ["mayLeave"]);
});

Deno.test("once the store has answered, the member may leave before its end is recorded", () => {
  const exit = exiting();
  exit.open();
  exit.calls[0].answer(true);
  assertEquals(exit.open(), ["mayLeave"]);
});

Deno.test("if the store fails or the loop ends, the process may exit with its end unrecorded", () => {
  for (const end of [(exit) => exit.calls[0].answer(false), (exit) => exit.isOver = true]) {
    const exit = exiting();
    exit.open();
    end(exit);
    assertEquals(exit.open(), ["mayLeave", "mayExit"]);
  }
});
