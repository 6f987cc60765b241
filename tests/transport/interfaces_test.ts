import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { builtin } from "../../src/base/builtin.ts";
import { SourceError } from "../../src/base/errors.ts";
import { chooseSource } from "../../src/discovery/choose_source.ts";
import { dnsPeers } from "../../src/discovery/dns_peers.ts";
import { findSource } from "../../src/discovery/find_source.ts";
import { StaticPeers } from "../../src/discovery/static_peers.ts";

/** Makes the list of interfaces fail, as it does in a process that may not use AF_NETLINK. */
function withoutNetlink() {
  const os = builtin("node:os");
  const real = os.networkInterfaces;
  os.networkInterfaces = () => {
    throw new Error("A system error occurred: uv_interface_addresses returned Unknown system error 97");
  };
  return { [Symbol.dispose]: () => os.networkInterfaces = real };
}

/** Returns the first update that has no unresolved name. Fails at a warning. */
async function resolved(discovery, source) {
  const stop = new AbortController();
  const logger = { debug() {}, info() {}, warn: (text) => stop.abort(new Error(text)), error() {} };
  for await (const update of discovery.watch({ signal: stop.signal, source, logger })) {
    if (update.unresolved === undefined) return update;
  }
  throw stop.signal.reason;
}

Deno.test("without AF_NETLINK, peers are found by name and by DNS", async () => {
  using _ = withoutNetlink();
  const hosts = { alpha: "127.0.0.1", beta: "127.0.0.2" };
  const named = new StaticPeers(["alpha:1", "beta:1"], { resolve: (host) => Promise.resolve([hosts[host]]) });
  const peers = ["127.0.0.1:1", "127.0.0.2:1"];
  assertEquals(await resolved(named, "127.0.0.1:1"), { peers, clusterSize: 2 });
  const resolver = { addresses: () => Promise.resolve(Object.values(hosts)) };
  assertEquals(await resolved(dnsPeers({ host: "all", port: 1, resolver }), "127.0.0.3:1"), { peers });
});

Deno.test("without AF_NETLINK, a member finds its entry in the list, or names the sandbox", async () => {
  using _ = withoutNetlink();
  const find = (...ports) =>
    findSource({ peers: ports.map((port) => ({ kind: "ipv4", host: "127.0.0.1", port })) }, {
      signal: new AbortController().signal,
      log() {},
    });
  assertEquals(await find(1), "127.0.0.1:1");
  await assertRejects(() => find(1, 2), SourceError, "AF_NETLINK");
});

Deno.test("without AF_NETLINK, a member without source and peers takes loopback, and names the sandbox", () => {
  using _ = withoutNetlink();
  const warnings = [];
  assertEquals(chooseSource((text) => warnings.push(text)), "127.0.0.1:12345");
  assertMatch(warnings.join(), /AF_NETLINK/);
});
