/** The witness's record, as stored and as sent. The fixture is format 1, which every later release must open. */

import { assert, assertEquals, assertLessOrEqual, assertMatch, assertThrows } from "@std/assert";
import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { WitnessError } from "../../mod.ts";
import { BOUNDS, LIMITS } from "../../src/base/limits.ts";
import { bytesOf, RECORD_STATUS_BYTES } from "../../src/core/message/size.ts";
import { readMetadata } from "../../src/options/metadata.ts";
import { formatRecord, parseRecord } from "../../src/wire/record_text.ts";
import { createWire } from "../../src/wire/wire.ts";
import { record } from "./arbitraries.ts";
import { ALICE, BOB, CLUSTER, LONGEST, LONGEST_RUMOR, splice } from "./samples.ts";

const TEXT = Deno.readTextFileSync(new URL("witness_record_1.txt", import.meta.url)).trim();
const KEY = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";
const bob = { address: "[fd00::7]:80", boot: BOB, place: "" };
const RECORD = {
  lineage: "5f3a9c0d11e2b478",
  version: 7,
  notice: true,
  floor: 1_798_240_000_123,
  outage: 120_000,
  sets: [
    {
      number: 4,
      timeout: 1000,
      outage: 120_000,
      voters: [{ address: "10.0.0.7:12345", boot: ALICE, place: "9d1c00aa42f07e35" }, bob],
    },
    { number: 6, timeout: 1000, outage: 15_000, voters: [bob] },
  ],
  ended: [ALICE],
};
const STATUS = {
  lineage: RECORD.lineage,
  version: 7,
  age: 2500,
  highestTerm: 9,
  place: "9d1c00aa42f07e35",
  machine: 0,
  isLeaving: false,
  hasQuorum: true,
  acceptsFewer: false,
  followsPlatform: false,
};

const wireOf = (boot, cluster = CLUSTER, secrets = []) => createWire({ cluster, boot, secrets, hasWitness: true });
const edited = (change) => JSON.stringify(change(JSON.parse(TEXT)));
const withSet = (change) => edited((json) => ({ ...json, sets: [{ ...json.sets[0], ...change }] }));

Deno.test("a record of format 1 opens whole, and is written the same way", () => {
  assertEquals(parseRecord(TEXT, CLUSTER), { record: RECORD, key: KEY });
  assertEquals(formatRecord({ record: RECORD, key: KEY }), TEXT);
});

Deno.test("a record that an editor or a backup has saved again opens the same", () => {
  const pretty = JSON.stringify(JSON.parse(TEXT), null, 2);
  for (const text of [`\uFEFF${TEXT}`, `${TEXT}\n`, pretty.replaceAll("\n", "\r\n")]) {
    assertEquals(parseRecord(text, CLUSTER), { record: RECORD, key: KEY });
  }
});

Deno.test("a wait's progress is an optional field of format 1", () => {
  const record = { ...RECORD, notice: true, stood: 30_000 };
  const text = formatRecord({ record, key: KEY });
  assertEquals(JSON.parse(text), { ...JSON.parse(TEXT), notice: true, stood: 30_000 });
  assertEquals(parseRecord(text, CLUSTER), { record, key: KEY });
});

Deno.test("a notice's waiter is one more field of format 1", () => {
  const named = { address: bob.address, boot: BOB, has: "loop", isRefused: false };
  for (const place of ["", "9d1c00aa42f07e35"]) {
    const record = { ...RECORD, waiter: { ...named, place } };
    const text = formatRecord({ record, key: KEY });
    assertEquals(JSON.parse(text), { ...JSON.parse(TEXT), waiter: { ...named, ...place && { place } } });
    assertEquals(parseRecord(text, CLUSTER), { record, key: KEY });
  }
});

Deno.test("every record round-trips as text", async () => {
  await fc.assert(fc.property(record, (record) => {
    assertEquals(parseRecord(formatRecord({ record, key: undefined }), CLUSTER), { record, key: undefined });
  }));
});

Deno.test("a text that is no record of this format is an error that says what to do, and hides the key", () => {
  const damaged = (why) => new RegExp(`is damaged: ${why}.*Stop all members, delete the record`);
  const { voters } = JSON.parse(TEXT).sets[0];
  const cases = [
    ...["hello", "null", "[]", "7", '{"holder":"x"}'].map((text) => [text, /is not Democracy's.*another "cluster"/]),
    [" ".repeat(LIMITS.recordBytes) + TEXT, /more than 8192 bytes/],
    [edited((json) => ({ ...json, "democracy-witness": 2, sets: 5 })), /has format 2.*Upgrade this member/],
    ...["", TEXT.slice(0, -9)].map((text) => [text, damaged("it is not JSON")]),
    [edited((json) => ({ ...json, "democracy-witness": "1" })), damaged('"democracy-witness" is invalid')],
    [edited((json) => ({ ...json, version: undefined })), damaged('"version" is missing')],
    [edited((json) => ({ ...json, version: 5 })), damaged("its sets are out of order")],
    [edited((json) => ({ ...json, floor: 2 ** 52 })), damaged('"floor" is out of range')],
    ...[-1, "7", null].map((stood) => [edited((json) => ({ ...json, stood })), damaged('"stood" is invalid')]),
    [edited((json) => ({ ...json, waiter: voters[0] })), damaged('"has" is missing')],
    [edited((json) => ({ ...json, waiter: null })), damaged('"address" is missing')],
    [edited((json) => ({ ...json, key: "short" })), damaged('"key" is invalid')],
    [edited((json) => ({ ...json, ended: ["00000000000000ff"] })), damaged('"ended" is not')],
    [edited((json) => ({ ...json, sets: [], ended: [], notice: false })), damaged("it has neither")],
    [edited((json) => ({ ...json, sets: [null] })), damaged('"number" is missing')],
    [withSet({ voters: [voters[0], voters[0]] }), damaged("a set lists a voter twice")],
    [withSet({ voters: [{ ...voters[0], address: "host:1" }] }), damaged('"address" is invalid')],
    [withSet({ timeout: 0 }), damaged("a set's durations")],
  ];
  for (const [text, expected] of cases) {
    const error = assertThrows(() => parseRecord(text, CLUSTER), WitnessError);
    assertMatch(error.message, expected);
    assert(error.code === "witness" && !error.message.includes(KEY.slice(0, 8)));
  }
});

Deno.test("the datagrams of version 2.1 open, and keep their bytes apart from the version", () => {
  const answer = { sequence: 1, epoch: 2, votes: [] };
  for (
    const [payload, hex] of [[
      { kind: "record", record: RECORD },
      "d3c40201000964656d6f637261637900000000000000a1b0b000000000000213015f3a9c0d11e2b478000000000000070001a2af74d87b40fd4c00000000000200000000000004408f40000000000040fd4c000000000002040a000007303900000000000000a19d1c00aa42f07e3506fd0000000000000000000000000000070050b0b0000000000002000000000000000000000000000006408f40000000000040cd4c00000000000106fd0000000000000000000000000000070050b0b000000000000200000000000000000100000000000000a1056454cc",
    ], [
      { kind: "votes", answer, witness: STATUS },
      "d3c40201000964656d6f637261637900000000000000a1b0b000000000000212000000000000010000000000000200025f3a9c0d11e2b47800000000000007000009c4000000000000099d1c00aa42f07e352af02111",
    ]]
  ) {
    assertEquals(Buffer.from(splice(wireOf(ALICE).seal(BOB, payload), 3, 4, 1)).toString("hex"), hex);
    assertEquals(wireOf(BOB).open(Buffer.from(hex, "hex")).packet.payload, payload);
  }
});

Deno.test("version 2.2 adds the machine as a flag and trailing bytes, which version 2.1 ignores", () => {
  const votes = { kind: "votes", answer: { sequence: 1, epoch: 2, votes: [] } };
  const [without, named] = [0, 0xa1b2c3d4].map((machine) =>
    Buffer.from(wireOf(ALICE).seal(BOB, { ...votes, witness: { ...STATUS, machine } })).subarray(0, -4).toString("hex")
  );
  assertEquals(named, `${without.replace(`02${STATUS.lineage}`, `06${STATUS.lineage}`)}a1b2c3d4`);
});

Deno.test("versions 2.3 and 2.4 each add only a flag, which earlier versions ignore", () => {
  const votes = { kind: "votes", answer: { sequence: 1, epoch: 2, votes: [] } };
  const hexOf = (more) =>
    Buffer.from(wireOf(ALICE).seal(BOB, { ...votes, witness: { ...STATUS, ...more } })).subarray(0, -4).toString("hex");
  const withFlags = (flags) => hexOf({}).replace(`02${STATUS.lineage}`, `${flags}${STATUS.lineage}`);
  assertEquals(hexOf({ acceptsFewer: true }), withFlags("0a"));
  assertEquals(hexOf({ followsPlatform: true }), withFlags("12"));
  assertEquals(hexOf({}).slice(4, 8), "0207");
});

Deno.test("the longest metadata of a member with a witness fits the smallest datagram that the options allow", () => {
  const name = "n".repeat(BOUNDS.maxNameBytes);
  const metadata = readMetadata({ a: "x".repeat(504) }, 1205, true);
  const room = wireOf(ALICE, name).rumorRoom(1205, name) - RECORD_STATUS_BYTES;
  assertLessOrEqual(bytesOf({ ...LONGEST_RUMOR, metadata }), room);
});

Deno.test("a record that breaks the limits is dropped as malformed", () => {
  const sent = wireOf(ALICE).seal(BOB, {
    kind: "record",
    record: { ...RECORD, sets: [{ ...RECORD.sets[0], voters: [] }] },
  });
  assertEquals(wireOf(BOB).open(sent), { ok: false, reason: "malformed" });
});

Deno.test("the largest record and the status fit the smallest datagram of a member with a witness", () => {
  const wire = wireOf(ALICE, "ü".repeat(64), ["secret"]);
  const sets = [1, 2, 3].map((number) => ({
    number,
    timeout: 1000,
    outage: 120_000,
    voters: [1, 2, 3, 4, 5].map((port) => ({
      address: `[fd00::7]:${port}`,
      boot: `${number}${port}`.repeat(8),
      place: BOB,
    })),
  }));
  const largest = { ...RECORD, sets, ended: sets.flatMap(({ voters }) => voters.map(({ boot }) => boot)) };
  assertLessOrEqual(wire.seal(BOB, { kind: "record", record: largest }).length, BOUNDS.minWitnessPacketSize);
  const bare = wire.seal(BOB, LONGEST[0]).length;
  assertEquals(
    wire.seal(BOB, { ...LONGEST[0], witness: { ...STATUS, machine: 1 } }).length,
    bare + RECORD_STATUS_BYTES,
  );
});
