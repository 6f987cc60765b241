import { assert, assertEquals, assertGreater, assertThrows } from "@std/assert";
import { Democracy, type Election } from "../../mod.ts";
import type { MintRequest } from "../../src/contracts/fencing.ts";
import type { Effect } from "../../src/core/effect.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { MintGate } from "../../src/worker/mint_gate.ts";
import { logged } from "../../support/harness/logged.ts";
import { STEADY } from "../../support/harness/members.ts";

const options = {
  ...STEADY,
  source: "127.0.0.1:0",
  peers: [],
  id: "a",
  interval: 20,
  broadcast: false,
} as const;

function until(happened: () => boolean): Promise<void> {
  const started = Date.now();
  return new Promise((resolve, reject) => {
    const poll = setInterval(() => {
      const late = Date.now() - started > 20_000;
      if (!happened() && !late) return;
      clearInterval(poll);
      if (late) reject(new Error("it did not happen within 20 s"));
      else resolve();
    }, 5);
  });
}

for (const isolation of ["worker", "none"] as const) {
  Deno.test(`with isolation "${isolation}" nobody leads before the token is minted`, async () => {
    const asked: MintRequest[] = [];
    let mint: (token: number) => void = () => {};
    const fencing = {
      mint: (request: MintRequest) => {
        asked.push(request);
        return new Promise<number>((resolve) => mint = resolve);
      },
    };
    await using democracy = new Democracy({ ...options, isolation, fencing });
    const told: number[] = [];
    democracy.on("elected", ({ token }) => told.push(token));
    await until(() => asked.length === 1);
    // The core keeps renewing its lease. A renewal must not count as leadership.
    await new Promise((resolve) => setTimeout(resolve, 10 * options.interval));
    assertEquals([democracy.isLeader(), democracy.token, democracy.leader(), told], [false, null, null, []]);
    const term = asked[0]?.term ?? 0;
    mint(term);
    await until(() => told.length === 1);
    assertEquals([told, democracy.token, asked.length], [[term], term, 1], "one token, asked for once");
  });
}

Deno.test("a leader whose token was taken stands again above it, and asks once more", async () => {
  const terms: number[] = [];
  const fencing = {
    mint: ({ term }: MintRequest) => Promise.resolve(terms.push(term) === 1 ? term + 1_000_000 : term),
  };
  await using democracy = new Democracy({ ...options, fencing });
  const token = await democracy.lead(({ token }) => token);
  assertEquals(token, (terms[0] ?? 0) + 1_000_001);
  assertEquals(terms.length, 2);
});

Deno.test("a leader that cannot get a token yields, and retries", async () => {
  let tries = 0;
  const fencing = {
    mint({ term }: MintRequest): Promise<number> {
      if (++tries === 1) throw new Error("out of order");
      if (tries === 2) return Promise.resolve(Number.NaN);
      return Promise.resolve(term);
    },
  };
  const { warnings, logger } = logged(["warn"]);
  await using network = memoryNetwork();
  const democracy = network.cluster(1, { fencing, logger })[0]!;
  await Promise.all([democracy.lead(({ token }) => assertGreater(token, 0)), network.advance(20_000)]);
  assertEquals(tries, 3);
  assertEquals(warnings.length, 2);
});

Deno.test("a token that arrives after close is discarded", async () => {
  let asked: MintRequest | undefined;
  const fencing = {
    mint(request: MintRequest): Promise<number> {
      asked = request;
      return new Promise((resolve) => request.signal.addEventListener("abort", () => resolve(request.term)));
    },
  };
  const democracy = new Democracy({ ...options, fencing });
  let elected = 0;
  democracy.on("elected", () => elected++);
  await until(() => asked !== undefined);
  await democracy.close();
  assert(asked?.signal.aborted);
  assertEquals([elected, democracy.isLeader()], [0, false]);
});

Deno.test("at most eight tokens are minted at a time", async () => {
  await using network = memoryNetwork();
  const answer = Promise.withResolvers<void>();
  let asked = 0;
  const mint = ({ term }: MintRequest): Promise<number> => {
    asked += 1;
    return answer.promise.then(() => term);
  };
  const member = network.cluster(1, { fencing: { mint } })[0]!;
  const elections = Array.from({ length: 20 }, (_, index) => member.election(`job-${index}`));
  await network.advance(3000);
  answer.resolve();
  assertEquals(asked, 8, "the requests before the first answer");
  await network.until(() => elections.every((election) => election.isLeader()));
});

Deno.test("fencing must be able to mint", () => {
  const wrong: unknown = {};
  assertThrows(
    () => new Democracy({ ...options, fencing: wrong as { mint(): Promise<number> } }),
    TypeError,
    'Cannot join: "fencing" must be an object with a mint method',
  );
});

Deno.test("the gate does not report a leadership that ended before its token arrived", () => {
  const asked: (number | null)[] = [];
  const gate = new MintGate("a", (term) => asked.push(term));
  const leads = { kind: "lead", leading: true, term: 7, slot: 0, generation: 1 } as const;
  const idle = { kind: "lead", leading: false, term: 7, slot: 0, generation: 1 } as const;
  const effects: Effect[] = [
    leads,
    { kind: "elected", id: "a", token: 7 },
    { kind: "leader", leader: { id: "a", source: "10.0.0.1:1", token: 7 } },
    idle,
    { kind: "resigned", id: "a", token: 7, reason: "lease-expired" },
    { kind: "leader", leader: undefined },
  ];
  const passed = effects.flatMap((effect) => gate.pass(effect));
  assertEquals(passed, [{ ...leads, leading: false }, idle]);
  assertEquals(asked, [7, null]);
  assertEquals(gate.minted(7, 7), [], "too late");
});

Deno.test("a token far ahead of the term is reported, and leaves the term unchanged", () => {
  const gate = new MintGate("a", () => {});
  const leads = { kind: "lead", leading: true, term: 7, slot: 0, generation: 1 } as const;
  const own = { id: "a", source: "10.0.0.1:1", token: 7 };
  for (const effect of [leads, { kind: "elected", id: "a", token: 7 }, { kind: "leader", leader: own }] as const) {
    gate.pass(effect);
  }
  assertEquals(gate.minted(7, 9000), [
    { ...leads, term: 9000 },
    { kind: "elected", id: "a", token: 9000 },
    { kind: "leader", leader: { ...own, token: 9000 } },
  ]);
  assertEquals(gate.pass({ ...leads, deadline: 2 }), [{ ...leads, term: 9000, deadline: 2 }], "a renewal");
  assertEquals(gate.named(own).token, 9000);
  assertEquals(gate.named({ ...own, id: "b" }).token, 7, "a peer's token should be its term");
  const resigned = { kind: "resigned", id: "a", token: 7, reason: "requested" } as const;
  assertEquals(gate.pass(resigned), [{ ...resigned, token: 9000 }]);
});

Deno.test("a leader that resigns before its raised term has a token reports its last token", () => {
  const gate = new MintGate("a", () => {});
  const leads = { kind: "lead", leading: true, term: 7, slot: 0, generation: 1 } as const;
  gate.pass(leads);
  gate.minted(7, 9000);
  gate.pass({ ...leads, term: 8 });
  const resigned = { kind: "resigned", id: "a", token: 8, reason: "requested" } as const;
  assertEquals(gate.pass(resigned), [{ ...resigned, token: 9000 }]);
});

Deno.test("a token years ahead fences without inflating the cluster's terms", async () => {
  const tokens: number[] = [];
  let next = Date.now() + 40 * 365 * 86_400_000;
  const democracy = new Democracy({ ...options, fencing: { mint: () => Promise.resolve(next++) } });
  democracy.on("elected", ({ token }) => tokens.push(token));
  await democracy.ready;
  await until(() => tokens.length > 0 && democracy.leader() !== null);
  assertEquals([democracy.token, democracy.leader()?.token], [tokens[0], tokens[0]]);
  await democracy.close();
  assertEquals(tokens, [next - 1], "the token should be minted once");
});

for (const quorum of ["majority", "none"] as const) {
  for (const name of [undefined, "jobs"]) {
    Deno.test(`tokens that are always above their term elect: quorum ${quorum}, ${name ?? "default"} election`, async () => {
      const minted: number[] = [];
      const mint = ({ term, election }: MintRequest): Promise<number> => {
        if (election === name) minted.push(term + 10);
        return Promise.resolve(term + 10);
      };
      await using democracy = new Democracy({ ...options, quorum, fencing: { mint } });
      const election: Pick<Election, "on" | "token"> = name === undefined ? democracy : democracy.election(name);
      const reported: (number | undefined)[] = [];
      election.on("elected", ({ token }) => reported.push(token));
      election.on("leader", (leader) => reported.push(leader?.token));
      await until(() => reported.length >= 2);
      assertEquals(minted.length, 2, "the member should raise its term once, and then accept the token");
      assertEquals([election.token, ...reported], Array(3).fill(minted[1]), "all should report the accepted token");
    });
  }
}
