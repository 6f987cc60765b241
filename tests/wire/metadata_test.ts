import { assert, assertEquals } from "@std/assert";
import { bytesOf } from "../../src/core/message/size.ts";
import { BOUNDS } from "../../src/base/limits.ts";
import { createWire } from "../../src/wire/wire.ts";
import { ACK, PING } from "./samples.ts";

const LONGEST = JSON.stringify({ a: "é".repeat(252) });
const NAME = "n".repeat(BOUNDS.maxNameBytes);
const BOOT = "00000000000000a1";
const sender = createWire({ cluster: NAME, boot: BOOT, secrets: ["secret"] });
const receiver = createWire({ cluster: NAME, boot: "00000000000000b2", secrets: ["secret"] });

Deno.test("metadata: heartbeats do not grow", () => {
  const size = (hasMetadata: boolean) => sender.seal("", { ...PING, status: { ...PING.status, hasMetadata } }).length;
  assertEquals(size(true), size(false));
});

Deno.test("metadata: the longest fits into the smallest datagram that the options allow for it", () => {
  const subject = { address: "[fd00::7]:80", boot: BOOT, incarnation: 1, id: NAME, weight: 1, eligible: true };
  const needed = bytesOf({ kind: "alive", ...subject, metadata: LONGEST });
  const room = sender.rumorRoom(BOUNDS.minPacketSize + BOUNDS.maxMetadataBytes + 2, NAME);
  assert(needed <= room, `a rumor of ${needed} bytes must fit into ${room}`);
});

Deno.test("metadata: anything but a JSON object within the limit is malformed", () => {
  assert(receiver.open(sender.seal("", { ...ACK, metadata: LONGEST })).ok, "512 bytes are accepted");
  for (const metadata of ["", "{", "[]", "7", '"text"', `${LONGEST} `]) {
    assertEquals(receiver.open(sender.seal("", { ...ACK, metadata })), { ok: false, reason: "malformed" }, metadata);
  }
});
