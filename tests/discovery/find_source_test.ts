import { assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { ClosedError, Democracy, type Options, SourceError } from "../../mod.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { QUICK, quiet } from "../../support/harness/members.ts";
import { parseAddress } from "../../src/base/address.ts";
import { type FindOptions, findSource, type LocalNetwork } from "../../src/discovery/find_source.ts";
import { resolveOptions } from "../../src/options/options.ts";
import { canBind, routeFrom } from "../../src/transport/routes.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";

const NAMES = { alpha: ["10.0.0.1"], beta: ["10.0.0.2"], gamma: ["10.0.0.3"] };
const NEVER = new AbortController().signal;
const peers = ["alpha:7", "beta:7", "gamma:7"];

/** Returns the source that these options select on a simulated machine with the addresses `own`. */
function sourceOn(own: string[], options: Options, names: Record<string, string[]> = NAMES, canList = true) {
  const network = machine(own, names, canList);
  return findSource(resolveOptions(options).search!, { signal: NEVER, log: () => {}, searchTime: 0, network });
}

function machine(own: string[], names: Record<string, string[]>, canList = true): LocalNetwork {
  return {
    hosts: () => new Set(canList ? own : []),
    resolve: (host) => host in names ? Promise.resolve(names[host]!) : Promise.reject(new Error("unknown")),
    canBind: ({ host }) => Promise.resolve(own.includes(host)),
    routeFrom: () => Promise.resolve(own[0]),
  };
}

Deno.test("source: the examples for Compose, systemd and Nomad give each machine its own address", async () => {
  const examples = [
    await docBlock("yaml", "# compose"),
    await docBlock("ini", "# /etc/systemd"),
    await docBlock("hcl", "# scheduler"),
  ];
  for (const example of examples) {
    const peers = /DEMOCRACY_PEERS\W+([\w:,]+)/u.exec(example)![1]!.split(",");
    assertEquals(resolveOptions({ peers }).settings.clusterSize, 3, example);
    for (const own of Object.values(NAMES)) assertEquals(await sourceOn(own, { peers }), `${own}:12345`, example);
  }
});

Deno.test("source: it is found however names resolve", async () => {
  const own = ["10.0.0.2", "172.17.0.1", "fd00::2"];
  const cases: Record<string, Record<string, string[]>> = {
    "the others do not resolve yet": { beta: NAMES.beta },
    "this machine's name is loopback": { ...NAMES, beta: ["127.0.1.1"] },
    "it has several addresses": { ...NAMES, beta: ["fd00::2", "127.0.1.1", "10.0.0.2"] },
    "another machine has the same bridge": { ...NAMES, alpha: ["172.17.0.1", "10.0.0.1"] },
  };
  for (const [what, names] of Object.entries(cases)) {
    assertEquals(await sourceOn(own, { peers }, names), "10.0.0.2:7", what);
    assertEquals(await sourceOn(own, { peers }, names, false), "10.0.0.2:7", `${what}, interfaces unknown`);
    assertEquals(await sourceOn(own, { peers, source: "beta:7" }, names), "10.0.0.2:7", `${what}, as source`);
  }
  assertEquals(await sourceOn(own, { peers: ["[fd00::1]:7", "[fd00::2]:7", "[fd00::2]:7"] }), "[fd00::2]:7");
});

Deno.test("source: a wildcard stands for this machine's entry with that port", async () => {
  const shared = ["alpha:7", "beta:7", "beta:8"];
  const cases = [
    ["0.0.0.0:7", shared, "10.0.0.2:7"],
    ["0.0.0.0:8", shared, "10.0.0.2:8"],
    ["[::]:8", shared, "10.0.0.2:8"],
    ["[::]:7", ["[fd00::1]:7", "[fd00::2]:7", "[fd00::2]:8"], "[fd00::2]:7"],
    ["0.0.0.0:8", ["127.0.0.1:7", "127.0.0.1:8", "127.0.0.1:9"], "127.0.0.1:8"],
  ];
  for (const [source, peers, found] of cases) {
    assertEquals(await sourceOn(["10.0.0.2", "fd00::2"], { source, peers }), found);
    assertEquals(resolveOptions({ source, peers }).settings.clusterSize, 3, "this member is not counted twice");
  }
  const debian = { ...NAMES, beta: ["127.0.1.1"] };
  const found = await sourceOn(NAMES.beta, { source: "0.0.0.0:8", peers: shared }, debian);
  assertEquals(found, "10.0.0.2:8", "a peer with another port shows the route");
});

Deno.test("source: none or several matches are an error that lists what was compared", async () => {
  const cases: [() => Promise<string>, string][] = [
    [
      () => sourceOn(["10.9.9.9"], { peers: ["alpha:7", "delta:7"] }),
      'none of "peers" is this machine. Compared alpha:7 (10.0.0.1), delta:7 (does not resolve) with the local addresses 10.9.9.9',
    ],
    [
      () => sourceOn(NAMES.alpha, { peers: ["alpha:7", "10.0.0.1:8"] }),
      '2 of "peers" are this machine. Compared alpha:7 (10.0.0.1, this machine), 10.0.0.1:8 (this machine)',
    ],
    [
      () => sourceOn(NAMES.alpha, { source: "0.0.0.0:8", peers: ["alpha:7", "beta:8"] }),
      'none of "peers" with port 8 is this machine. Compared beta:8 (10.0.0.2) with',
    ],
    [
      () => sourceOn([], { source: "0.0.0.0:7", peers: ["127.0.0.1:7", "127.0.0.2:7"] }),
      '2 of "peers" with port 7 are this machine',
    ],
    [() => sourceOn(NAMES.alpha, { peers, source: "beta:7" }), '"source" is not this machine'],
    [() => sourceOn(NAMES.alpha, { peers }, { alpha: ["127.0.1.1"] }), "alpha is a loopback address here"],
  ];
  for (const [find, text] of cases) await assertRejects(find, SourceError, text);
});

Deno.test("source: a late name, an outdated record and a late interface are waited for, with one warning", async () => {
  const cases: Record<string, [Options, own: string[], Record<string, string[]>]> = {
    "its entry does not resolve yet": [{ peers }, NAMES.beta, { alpha: NAMES.alpha }],
    "its source does not resolve yet": [{ peers, source: "beta:7" }, NAMES.beta, {}],
    "its name has the address of its predecessor": [{ peers }, NAMES.beta, { ...NAMES, beta: ["10.0.0.9"] }],
    "its name is loopback, and no peer resolves yet": [{ peers }, NAMES.beta, { beta: ["127.0.1.1"] }],
    "the machine has no network yet": [{ peers: ["10.0.0.1:7", "10.0.0.2:7"] }, ["127.0.0.1", "fe80::1"], {}],
  };
  await Promise.all(
    Object.entries(cases).map(async ([what, [options, own, names]]) => {
      const warnings: string[] = [];
      const network = machine(own, names);
      const { hosts } = network;
      let searches = 0;
      network.hosts = () => {
        if (++searches === 3) Object.assign(network, machine(NAMES.beta, NAMES));
        return hosts();
      };
      const log = (_level, _event, text: string): void => void warnings.push(text);
      assertEquals(
        await findSource(resolveOptions(options).search!, { signal: NEVER, log, network }),
        "10.0.0.2:7",
        what,
      );
      assertEquals(warnings.length, 2, what);
      assertMatch(warnings[1]!, /^This member has found its address/u);
      assertMatch(warnings[0]!, /^Cannot join yet: .* Compared .* Trying again for 40 s$/u);
    }),
  );
});

Deno.test("source: the wait ends with the search time or an abort, and a certain mistake has none", async () => {
  const network = machine(NAMES.alpha, NAMES);
  const find = (peers: string[], options: Partial<FindOptions>) =>
    findSource(resolveOptions({ peers }).search!, { signal: NEVER, log: () => {}, network, ...options });
  await assertRejects(() => find(["delta:7"], { searchTime: 50 }), SourceError, "delta:7 (does not resolve)");
  const stop = new AbortController();
  const log = (): void => stop.abort(new RangeError("waited"));
  for (const peers of [["10.0.0.2:7"], ["alpha:7", "alpha:8", "delta:7"]]) {
    await assertRejects(() => find(peers, { signal: stop.signal, log }), SourceError);
  }
  await assertRejects(() => find(["delta:7"], { signal: stop.signal, log }), RangeError, "waited");
});

Deno.test("source: it is required where there is nothing to search", () => {
  assertThrows(() => resolveOptions({ peers: [] }), TypeError, '"source" must be set unless "peers" is a list');
  assertThrows(() => resolveOptions({ peers, advertise: "10.0.0.1:7" }), TypeError, 'together with "advertise"');
});

Deno.test("source: the kernel tells what can be bound, and where a route starts", async () => {
  const at = (address: string) => parseAddress(address, { label: "address" });
  assertEquals(await canBind(at("127.0.0.1:7")), true);
  assertEquals(await routeFrom(at("127.0.0.1:7")), "127.0.0.1");
});

Deno.test("source: a real member finds itself, reports an ambiguous list, and closes during the search", async () => {
  const [own, other] = await freeAddresses(2) as [string, string];
  const name = own.replace("127.0.0.1", "localhost");
  const common = { ...QUICK, logger: quiet, isolation: "none", quarantine: "until-idle" } as const;
  for (const options of [{ peers: [own] }, { peers: [name] }, { source: name, peers: [own] }]) {
    await using member = new Democracy({ ...common, ...options });
    assertEquals(await member.lead(() => member.source), own, JSON.stringify(options));
  }
  await using ambiguous = new Democracy({ ...common, peers: [own, other] });
  await assertRejects(() => ambiguous.ready, SourceError, '2 of "peers"');
  const closed = new Democracy({ ...common, peers: [name] });
  await closed.close();
  await assertRejects(() => closed.ready, ClosedError);
});
