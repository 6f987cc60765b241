/** Custom messages between the backlogs and a stub of the socket. */

import { assertEquals } from "@std/assert";
import { LIMITS } from "../../src/base/limits.ts";
import { createMember } from "../../src/core/step.ts";
import { Backlog } from "../../src/ipc/backlog.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { encodeValue } from "../../src/wire/value.ts";
import { Exchange } from "../../src/worker/messaging/exchange.ts";
import { Messenger } from "../../src/worker/messaging/messenger.ts";
import { bootOf, configOf, EPOCH } from "../core/harness.ts";

const TIMEOUT = 500;
const messageOf = (value, name = "note") => ({ name, channel: false, body: encodeValue(value) });

/** An exchange with the peers m2 and m3. While `socket.isFull`, paced messages wait. */
function scene() {
  const [clock, seen, socket] = [new VirtualClock(1), [], { isFull: false, isOpen: true }];
  const member = createMember(configOf(1), { now: 0, wall: EPOCH });
  const peers = [2, 3].map((n) => {
    const boot = bootOf(n);
    const peer = { id: `m${n}`, address: `m${n}`, boot, givenBy: boot, given: `to ${n}`, expected: `from ${n}` };
    member.membership.byBoot.set(boot, peer);
    return peer;
  });
  const [incoming, outgoing] = [new Backlog("incoming"), new Backlog("outgoing")];
  const settings = { interval: 100, timeout: TIMEOUT };
  const exchange = new Exchange({ member, messenger: new Messenger(100, []), incoming, outgoing, clock, settings }, {
    maySend: () => socket.isOpen,
    queued: () => socket.isFull ? Infinity : 0,
    send: (address, cookie) => void seen.push(`${address} ${cookie}`),
    introduce: (boot) => seen.push(`introduce ${Number(boot)}`),
    deliver: ({ id }, message) => seen.push([id, message]),
    drop: (reason, count = 1) => seen.push(`${count} ${reason}`),
  });
  const send = (name?) => {
    const message = messageOf(1, name);
    outgoing.admits(message);
    exchange.sendToAll(message);
  };
  /** Lets `ms` pass, and returns what has happened since the last call. */
  const after = (ms = 0) => clock.run(ms, () => false).then(() => seen.splice(0));
  const finish = () => exchange.finish(() => seen.push("resumed"));
  return { exchange, socket, peers, incoming, outgoing, send, after, finish };
}

const TO_BOTH = ["m2 to 2", "m3 to 3"];

Deno.test("a close waits for paced messages, and each caller resumes once when they are sent", async () => {
  const { exchange, socket, outgoing, send, after, finish } = scene();
  socket.isFull = true;
  send();
  finish();
  finish();
  assertEquals([await after(5), exchange.isBusy, outgoing.waitUntilEmpty(0)], [[], true, false]);
  socket.isFull = false;
  assertEquals(await after(1), [...TO_BOTH, "resumed", "resumed"]);
  assertEquals([exchange.isBusy, outgoing.waitUntilEmpty(0)], [false, true]);
  socket.isFull = true;
  send();
  assertEquals(await after(LIMITS.lastMessages), [], "the limit of the first wait should be cancelled");
});

Deno.test("a close drops and counts the messages that are not sent in time", async () => {
  const { socket, outgoing, send, after, finish } = scene();
  socket.isFull = true;
  send();
  send();
  finish();
  assertEquals(await after(LIMITS.lastMessages - 1), []);
  assertEquals([await after(1), outgoing.bytes], [["2 unsent", "resumed"], 0]);
});

Deno.test("a message that comes while a close waits for the queue is dropped, and prolongs nothing", async () => {
  const { socket, outgoing, send, after, finish } = scene();
  socket.isFull = true;
  send();
  finish();
  send();
  send("@polis/democracy/jobs");
  assertEquals(await after(), TO_BOTH);
  socket.isFull = false;
  assertEquals([await after(1), outgoing.bytes], [[...TO_BOTH, "resumed"], 0]);
});

Deno.test("an exit sends the paced messages at once, and ends the wait of a close", async () => {
  const { exchange, socket, send, after, finish } = scene();
  socket.isFull = true;
  send();
  finish();
  exchange.finishNow();
  assertEquals(await after(), [...TO_BOTH, "resumed"]);
});

Deno.test("the library's own messages are not paced, and are not sent once sending is over", async () => {
  const { socket, outgoing, send, after } = scene();
  socket.isFull = true;
  send("@polis/democracy/jobs");
  assertEquals([await after(), outgoing.bytes], [TO_BOTH, 0]);
  socket.isOpen = false;
  send("@polis/democracy/jobs");
  assertEquals(await after(), []);
});

Deno.test("a message waits one timeout for a peer's cookie", async () => {
  for (const [waited, expected] of [[TIMEOUT - 1, ["m3 to 3"]], [TIMEOUT + 1, []]]) {
    const { exchange, peers: [, late], send, after } = scene();
    late.givenBy = undefined;
    send();
    assertEquals(await after(), ["introduce 3", "m2 to 2"]);
    exchange.expire(waited);
    late.givenBy = late.boot;
    exchange.introduced(late.boot);
    assertEquals(await after(1), expected);
  }
});

Deno.test("a message is delivered if it is whole, has its sender's cookie and finds room", async () => {
  const { exchange, incoming, outgoing, after } = scene();
  const sender = new Messenger(100, []);
  const take = (pieces, cookie = "from 2") => {
    for (const piece of pieces) exchange.take(bootOf(2), cookie, piece, 0);
    return after();
  };
  const long = messageOf("x".repeat(150));
  assertEquals(await take(sender.cut(long)), [["m2", long]]);
  assertEquals(await take(sender.cut(messageOf(1)), "from 3"), ["1 bad-cookie"]);
  assertEquals(await take(sender.cut(messageOf(1, "elected"))), ["1 reserved-name"]);
  assertEquals(await take(sender.cut({ ...long, channel: true })), []);
  while (incoming.admits(long));
  assertEquals(await take(sender.cut(long)), ["1 backlog"]);
  assertEquals(await take(sender.cut(long).slice(1)), []);
  outgoing.admits({ name: "huge", body: { length: LIMITS.backlogBytes.outgoing } });
  exchange.expire(3_600_000);
  assertEquals(await after(), ["1 unsent", "1 incomplete-message"]);
});
