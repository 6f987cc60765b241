import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { resolveOptions } from "../../src/options/options.ts";
import { local } from "../../src/witness/mod.ts";

const witness = { read() {}, swap() {} };
const BASE = { source: "10.0.0.1:7000", peers: ["10.0.0.2:7000"], witness };
const resolve = (options) => resolveOptions({ ...BASE, ...options });

Deno.test("a witness has default outages that fit the timeout, and an explicit one holds for every size", () => {
  const outages = (options) => ["outage", "shortOutage"].map((name) => resolve(options).settings.witness[name]);
  assertEquals(outages({}), [120_000, 15_000]);
  assertEquals(outages({ timeout: 30_000 }), [360_000, 180_000]);
  assertEquals(outages({ outage: 60_000 }), [60_000, 60_000]);
});

Deno.test("a member waits for silent peers before it founds only if a discovery lists them", () => {
  const founding = (options) => resolve(options).settings.witness.founding;
  const peers = { watch() {} };
  assertEquals([{}, { peers }, { peers, patient: false }, { patient: true }].map(founding), [
    ...["quick", "when-heard", "quick", "patient"],
  ]);
});

Deno.test("SIGTERM and SIGINT close the member by default, but a fixed voter only if they would end the process", () => {
  const given = [{}, { signals: [] }, { witness: undefined }, { witness: undefined, signals: ["SIGTERM"] }];
  assertEquals(given.map(resolve).map(({ signals, yieldsSignals }) => [signals.join(), yieldsSignals]), [
    ...[["SIGTERM,SIGINT", false], ["", false], ["SIGTERM,SIGINT", true], ["SIGTERM", false]],
  ]);
});

Deno.test("the record is the only discovery if there are no peers, whatever the secret", () => {
  const alone = { peers: undefined, cluster: "billing" };
  const settings = [{}, alone, { ...alone, secret: "s" }].map((options) => resolve(options).settings.witness);
  assertEquals(settings.map(({ isOnlyDiscovery }) => isOnlyDiscovery), [false, true, true]);
});

Deno.test("with a witness, a list of any length needs no voters", () => {
  const peers = Array.from({ length: 20 }, (_, index) => `node-${index}.example:7000`);
  assertEquals(resolve({ peers }).settings.quorum, "majority");
});

Deno.test("options that do not go with a witness, or need one, are refused", () => {
  const cases = [
    [{ voters: ["10.0.0.2:7000"] }, TypeError, /"voters" must be left out beside "witness"/],
    [{ clusterSize: 3 }, TypeError, /"clusterSize" must be left out/],
    [{ state: "/var/lib/votes" }, TypeError, /"state" must be left out/],
    ...["none", 2].map((quorum) => [{ quorum }, TypeError, /"quorum" must be left out/]),
    [{ peers: undefined }, TypeError, /"cluster" must be set/],
    [{ witness: true }, TypeError, /kubernetes\(\{ witness: true \}\)/],
    ...[null, { read() {} }].map((witness) => [{ witness }, TypeError, /methods read and swap/]),
    [{ witness: "postgres://app:hunter2@db" }, TypeError, /got a string$/],
    [{ witness: { ...witness, place: "" } }, TypeError, /"witness.place" must not be empty/],
    [{ witness: undefined, outage: 60_000 }, TypeError, /"outage" must be left out unless "witness"/],
    [{ witness: undefined, patient: true }, TypeError, /"patient" must be left out/],
    [{ outage: 60 }, RangeError, /"outage" must be a number from 3000 to 86400000 ms/],
    [{ outage: "2m" }, TypeError, /pass the number 120000/],
    [{ patient: "true" }, TypeError, /true or false, not text/],
    [{ maxPacketSize: 1000 }, RangeError, /at least 1024 with "witness"/],
    [{ maxPacketSize: 1170, metadata: { a: "x".repeat(504) } }, RangeError, /at least 1205/],
  ];
  for (const [options, Kind, expected] of cases) {
    assertMatch(assertThrows(() => resolve(options), Kind).message, expected);
  }
  assert(resolve({ quorum: "majority" }).witness === witness);
});

Deno.test("options without a witness or peers get the three set-ups, and no advice to run alone", () => {
  for (const options of [{}, { cluster: "billing" }, { source: "127.0.0.1:1" }, { source: "0.0.0.0:1", secret: "s" }]) {
    const { message } = assertThrows(() => resolveOptions(options), TypeError);
    assertMatch(message, /witness: postgres\(url\).*local\("app"\).*every member in "peers"/u);
    assert(!message.includes("empty"), message);
  }
});

Deno.test("local() in place of a witness gets an error that shows how to pass it", () => {
  assertThrows(() => resolveOptions({ witness: local("billing") }), TypeError, 'new Democracy(local("app"))');
});
