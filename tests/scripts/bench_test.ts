import { assertEquals, assertThrows } from "@std/assert";
import { createSocket, type Socket } from "node:dgram";
import { parseArguments, toJson } from "../../scripts/bench.ts";
import { effortOf } from "../../scripts/bench/effort.ts";
import { bounded, cells, digits, zero } from "../../scripts/bench/figure.ts";
import { footprintCells, type Row } from "../../scripts/bench/cost/footprint.ts";
import { percentile } from "../../support/harness/statistics.ts";
import { parting, Relay } from "../../support/harness/relay.ts";

Deno.test("bench: percentiles are by nearest rank", () => {
  const values = Array.from({ length: 100 }, (_, index) => 100 - index);
  assertEquals([0.5, 0.99, 1].map((share) => percentile(values, share)), [50, 99, 100]);
  assertEquals(percentile([7, 3, 5], 0.5), 5);
  assertEquals(percentile([7, 3, 5], 0.99), 7);
  assertEquals(percentile([], 0.5), NaN);
});

Deno.test("bench: a figure is met when it keeps every bound, and never without a value", () => {
  const figure = { what: "a", unit: "ms", values: [1, 2, 30] };
  assertEquals(bounded(figure, { median: 2, p99: 30 }).met, true);
  assertEquals(bounded(figure, { median: 1 }).met, false);
  assertEquals(bounded(figure, { median: 2, most: 29 }).met, false);
  assertEquals(bounded({ ...figure, values: [] }, { median: 2 }).met, false);
  assertEquals(bounded({ ...figure, values: [1, NaN, 1] }, { median: 2 }).met, false);
  assertEquals(bounded(figure, {}).met, undefined);
  assertEquals(bounded(figure, { median: 2, p99: 30 }).target, "median <= 2, p99 <= 30 ms");
  assertEquals(bounded(figure, {}).target, "report");
});

Deno.test("bench: a target of 0 is met only by 0", () => {
  assertEquals(zero("a", "ms", [0, 0]).met, true);
  assertEquals(zero("a", "ms", [0, 0.1]).met, false);
  assertEquals(zero("a", "ms", []).met, false);
});

Deno.test("bench: a row says how often, and whether it is met", () => {
  assertEquals(cells(bounded({ what: "a", unit: "ms", values: [1, 2, 1234.5] }, { median: 1 })), [
    ...["a", "median <= 1 ms", "2.000", "1235", "ms", "3", "NO"],
  ]);
  assertEquals([0, 0.1234, 12.34, 1234.5, NaN].map(digits), ["0", "0.123", "12.3", "1235", "-"]);
});

Deno.test("bench: the file has the raw values", () => {
  const figures = [bounded({ what: "  a", unit: "ms", values: [1, 3] }, {})];
  const told = JSON.parse(toJson(figures));
  assertEquals(told.figures, [
    { what: "a", unit: "ms", values: [1, 3], target: "report", met: null, median: 1, p99: 3 },
  ]);
});

Deno.test("bench: arguments are read, and wrong ones refused with their value", () => {
  assertEquals(parseArguments([]), { help: false, effort: effortOf([]), only: [], json: undefined });
  assertEquals(parseArguments(["--quick", "--only", "crash", "--only=call", "--json", "a.json"]), {
    help: false,
    effort: effortOf(["--quick"]),
    only: ["crash", "call"],
    json: "a.json",
  });
  assertEquals(parseArguments(["-h"]).help, true);
  assertThrows(() => parseArguments(["--only", "speed"]), RangeError, `got "speed"`);
  assertThrows(() => parseArguments(["--json"]), RangeError, `"--json" needs a value`);
  assertThrows(() => parseArguments(["--fast"]), RangeError, `unknown argument "--fast"`);
});

async function bindSocket(): Promise<Socket> {
  const socket = createSocket("udp4");
  await new Promise<void>((resolve) => socket.bind(0, "127.0.0.1", resolve));
  return socket;
}

/** Sends one byte. Resolves to the received byte and its source port. */
async function sendThrough(from: Socket, to: Socket, address: string): Promise<{ byte: number; port: number }> {
  const received = new Promise<{ byte: number; port: number }>((resolve) => {
    to.once("message", (bytes: Uint8Array, { port }: { port: number }) => resolve({ byte: bytes[0] ?? -1, port }));
  });
  from.send(new Uint8Array([42]), portOf(address), "127.0.0.1");
  return await received;
}

function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(":") + 1));
}

Deno.test("bench: relayed datagrams come from the sender's advertised address", async () => {
  const sockets = [await bindSocket(), await bindSocket()];
  const [one, other] = sockets;
  const relay = new Relay();
  try {
    const known = await relay.open(sockets.map((socket) => `127.0.0.1:${socket.address().port}`));
    const [first = "", second = ""] = known;
    if (one === undefined || other === undefined) throw new Error("No sockets");
    assertEquals(await sendThrough(one, other, second), { byte: 42, port: portOf(first) });
    assertEquals(await sendThrough(other, one, first), { byte: 42, port: portOf(second) });
    assertEquals(relay.passed, 2);
  } finally {
    await relay.close();
    for (const socket of sockets) socket.close();
  }
});

Deno.test("bench: a partition passes datagrams only within a side", () => {
  const parted = parting(new Set([0, 1]));
  assertEquals([parted(0, 1), parted(2, 4), parted(0, 2), parted(3, 1)], [true, true, false, false]);
});

Deno.test("bench: a bound on p95 allows two outliers in fifty", () => {
  const met = (slow: number) =>
    bounded({ what: "a", unit: "ms", values: Array(50).fill(90).fill(200, 0, slow) }, { p95: 150 }).met;
  assertEquals([met(2), met(3)], [true, false]);
});

Deno.test("bench: a footprint is the median over the idle process of the same runtime", () => {
  const rows = ["a", "b"].flatMap((runtime) =>
    (["idle", "worker", "leader"] as const).map((role): Row => ({ runtime, role, name: role, command: [runtime] }))
  );
  const sample = (value: number) => ({
    start: { cpu: value, memory: 2 * value, private: value / 2 },
    steady: { cpu: 0, memory: 3 * value, private: value },
  });
  const rounds = [[10, 11, 99, 20, 22, 25], [10, 11, 14, 20, 22, 25], [1, 11, 14, 20, 22, 25]].map((round) =>
    round.map(sample)
  );
  assertEquals(footprintCells(rows, rounds), [
    ["a", "idle", "10.0", "", "20.0", "5.0", "30.0", "10.0"],
    ["a", "worker", "+1.0", "", "+2.0", "+0.5", "+3.0", "+1.0"],
    ["a", "leader", "+4.0", "4.0", "+8.0", "+2.0", "+12.0", "+4.0"],
    ["b", "idle", "20.0", "", "40.0", "10.0", "60.0", "20.0"],
    ["b", "worker", "+2.0", "", "+4.0", "+1.0", "+6.0", "+2.0"],
    ["b", "leader", "+5.0", "2.5", "+10.0", "+2.5", "+15.0", "+5.0"],
  ]);
});

Deno.test("bench: --smoke wins over --quick, and only it goes unjudged", () => {
  const efforts = [[], ["--quick"], ["--smoke", "--quick"]].map(effortOf);
  assertEquals(efforts.map(({ samples, size, judged }) => [samples(30, 5), size(200), judged]), [[30, 200, true], [
    5,
    200,
    true,
  ], [1, 3, false]]);
});
