/** What the loop must get right for the kernel: its clocks, its saves, its boot and its prepared leave. In virtual time. */

import { assert, assertEquals, assertLessOrEqual } from "@std/assert";
import { Buffer } from "node:buffer";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { readOrigin } from "../../src/wire/notice.ts";
import { createWire } from "../../src/wire/wire.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { start } from "./bench.ts";

const TIMES = { interval: 100, timeout: 1000, drift: 0.01, quarantine: "until-idle" };
const LEASE = TIMES.timeout * (1 - TIMES.drift);
const SECRET = "a secret that is long enough";

/**
 * Starts members that elect the first. That one's clocks are `shift` ms ahead of the application's, and `boots` lists
 * the boot in each of its datagrams.
 */
async function elected(count, { shift = { now: 0, wall: 0 }, state, ...options } = {}) {
  const [time, sockets, boots] = [new VirtualClock(1), new Map(), []];
  const addresses = Array.from({ length: count }, (_, index) => `127.0.0.1:${7000 + index}`);
  const bind = (address, handlers) => {
    sockets.set(address, handlers);
    const send = (bytes, to) => {
      const copy = bytes.slice();
      if (address === addresses[0]) boots.push(readOrigin(copy).from);
      time.after(1, () => sockets.get(to).onDatagram(copy, address));
    };
    return Promise.resolve({ address, send, close: () => Promise.resolve() });
  };
  const shifted = {
    now: () => time.now() + shift.now,
    wall: () => time.wall() + shift.wall,
    after: (ms, run) => time.after(ms, run),
    jitter: () => time.jitter(),
  };
  const [leader] = addresses.map((source, index) => {
    const member = { ...TIMES, source, cluster: "shop", secret: SECRET, eligible: index === 0, state };
    const bench = start({ bind, member, clock: index === 0 ? shifted : time, ownClock: time, ...options });
    bench.port.post({ type: "peers", addresses: addresses.filter((each) => each !== source), clusterSize: count });
    return bench;
  });
  const pass = (ms) => time.run(ms, () => {});
  assert(await time.run(5000, () => leader.view.isLeader()));
  const heard = (wanted) => leader.reports.filter(({ type }) => type === wanted);
  return { ...leader, time, shift, boots, pass, heard };
}

Deno.test("a lease is published on the application's clock, although the loop's has another origin", async () => {
  const { view, pass } = await elected(1, { watched: true, shift: { now: 60_000, wall: 60_000 } });
  await pass(500);
  assert(view.isLeader());
  assertLessOrEqual(view.remaining(), LEASE);
});

Deno.test("a reading of the application's clock is compared with the time of its arrival", async () => {
  const { view, port, time, pass } = await elected(1, { watched: true, shift: { now: 0, wall: 60_000 } });
  for (let ms = 0; ms < 4 * TIMES.interval; ms += 10) {
    port.post({ type: "clock", sentAt: time.now() });
    await pass(10);
    assertLessOrEqual(view.remaining(), LEASE);
  }
});

Deno.test("a member with a state file leads only with its vote in that file", async () => {
  using folder = temporaryFolder();
  const state = `${folder.cwd}/state`;
  const { view } = await elected(1, { state });
  const { saved } = JSON.parse(Deno.readTextFileSync(state).split("\n")[1]);
  assertEquals(saved.votes.map(([election, term]) => [election, term]), [["", view.term()]]);
});

Deno.test("a tick notices that the lease has ended on the wall clock alone", async () => {
  const { shift, pass, heard } = await elected(1);
  shift.wall += 2 * TIMES.timeout;
  await pass(TIMES.interval);
  assertEquals(heard("resigned").map(({ reason }) => reason), ["suspended"]);
});

Deno.test("a command after a pause is obeyed at its own time", async () => {
  const { shift, port, pass, heard } = await elected(1);
  shift.now += 2 * TIMES.timeout;
  port.post({ type: "stale", isStale: false });
  await pass(0);
  assertEquals(heard("resigned").map(({ reason }) => reason), ["lease-expired"]);
});

Deno.test("after a clock jump, no datagram is sealed under the old boot, not even a custom message", async () => {
  const { shift, port, boots, pass } = await elected(2);
  const [old] = boots.splice(0);
  shift.wall += 60_000;
  port.post({ type: "send", channel: false, name: "news", body: new Uint8Array(1) });
  await pass(TIMES.interval);
  assertEquals([new Set(boots).size, boots.includes(old)], [1, false]);
});

Deno.test("a prepared leave never says that no vote is in force", async () => {
  const { pass, heard } = await elected(2, { preparesLeave: true });
  await pass(TIMES.interval);
  const [{ base64 }] = heard("prepared-leave").at(-1).leave;
  const wire = createWire({ cluster: "shop", boot: "b".repeat(16), secrets: [SECRET] });
  assertEquals(wire.open(Buffer.from(base64, "base64")).packet.payload, { kind: "leave", nonce: 0, idle: false });
});
