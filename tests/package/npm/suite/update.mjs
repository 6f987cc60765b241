// Metadata, update(), and a member without `source`.

import assert from "node:assert/strict";
import { it } from "node:test";
import { Democracy, SourceError } from "@polis/democracy";
import { agreedLeader, freeAddresses, until } from "./support.mjs";

const logger = { debug() {}, info() {}, warn() {}, error() {} };
/** A lease that outlasts a busy machine, without the wait of a cold start. */
const STEADY = { interval: 50, timeout: 60_000, quarantine: "until-idle", broadcast: false, logger };

it("update() publishes metadata, rotates the secret, and hands over", async () => {
  const peers = await freeAddresses(2);
  const members = peers.map((source, index) =>
    new Democracy({ ...STEADY, source, peers, secret: "old", eligible: index === 0 })
  );
  try {
    const leader = await until(() => agreedLeader(members), "a leader");
    const other = members.find((member) => member !== leader);
    await other.update({ eligible: true });
    for (const secret of [["old", "new"], ["new", "old"], "new"]) {
      await Promise.all(members.map((member) => member.update({ secret })));
    }
    await leader.update({ metadata: { zone: "west" } });
    await until(() => other.leader()?.metadata?.zone === "west", "the leader's metadata");
    await leader.update({ eligible: false });
    await until(() => agreedLeader(members) === other, "the other member to lead");
  } finally {
    await Promise.all(members.map((member) => member.close()));
  }
});

it("a member finds itself among its peers, or says why it cannot", async () => {
  const peers = await freeAddresses(2);
  const found = new Democracy({ ...STEADY, peers: [peers[0].replace("127.0.0.1", "localhost")] });
  const ambiguous = new Democracy({ ...STEADY, peers });
  try {
    await assert.rejects(ambiguous.ready, SourceError);
    assert.equal(await found.lead(() => found.source), peers[0]);
  } finally {
    await Promise.all([found.close(), ambiguous.close()]);
  }
});
