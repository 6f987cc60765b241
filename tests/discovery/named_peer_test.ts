import { assertEquals, assertThrows } from "@std/assert";
import { quiet } from "../../support/harness/members.ts";
import { parseAddress } from "../../src/base/address.ts";
import { NamedPeer } from "../../src/discovery/named_peer.ts";

Deno.test("a host name keeps its address when only the other IP family resolves", () => {
  const peerContext = {
    source: "10.0.0.1:7",
    local: new Set<string>(),
    isAlive: () => true,
    responseTime: 1,
    logger: quiet,
  };
  const peer = new NamedPeer("beta:7", parseAddress("beta:7", { label: "peer" }));
  peer.answered(["10.0.0.2", "fd00::2"], 0, peerContext);
  assertThrows(() => peer.answered(["fd00::2"], 1, peerContext), Error, "IP family");
  assertEquals(peer.found, "10.0.0.2:7");
});

Deno.test("each silent address of a host name gets its whole time to respond", () => {
  const peerContext = { source: "10.0.0.1:7", isAlive: () => false, responseTime: 100, logger: quiet };
  const peer = new NamedPeer("beta:7", parseAddress("beta:7", { label: "peer" }));
  peer.answered(["10.0.0.2", "10.0.0.3"], 1000, peerContext);
  const foundAt = (now) => (peer.review(now, peerContext), peer.found);
  assertEquals([1099, 1100, 1199, 1200].map(foundAt), ["10.0.0.2:7", "10.0.0.3:7", "10.0.0.3:7", "10.0.0.2:7"]);
});
