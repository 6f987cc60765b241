/** Plants statements in a file of policy, one on each line, and expects the type checker to refuse the wrong ones. */

import { assertEquals } from "@std/assert";
import { readdirSync } from "node:fs";
import { programOf } from "../../../scripts/tidy/program.ts";
import { ROOT } from "../../../support/base/process.ts";

const HEAD = `
import { createContext, insertEffect } from "../context.ts";
import { fact } from "../fact.ts";
import * as kernel from "../lease/mod.ts";
import * as voters from "../voters/mod.ts";
import type { Peer } from "../membership/peer.ts";
import type { Ack, Claim } from "../message/message.ts";
import type { WitnessState } from "./state.ts";
declare const self: WitnessState, peer: Peer, ack: Ack, plainClaim: Claim, claim: kernel.PeerClaim;
const { context, recorded, membership, election: { lease } } = self;
const [held, ends] = [kernel.holdAnswer(lease), { ended: [], gone: [], isAlone: true }];
const view = { slot: 0, generation: 1 };
`.replaceAll("\n", " ");

/** Each must compile, but not without `fact`, which policy cannot import. */
const FACTS = [
  "voters.confirmByAnswer(context.voters, ack.witness, fact(context))",
  "voters.noteStatus(recorded, peer.boot, fact(ack.witness!))",
  "voters.takeFromPeer(recorded, fact(kernel.writeRecord(lease, 'blank')))",
  "voters.takeFromWitness(recorded, null, fact({ sentAt: context, adoptions: 0, isWrite: false }))",
  "voters.takeVoters(context.voters.listed!, fact({ addresses: [], clusterSize: 1 }), false)",
  "voters.noteDiscovered(recorded, fact([]))",
  "voters.noteLeave(context.voters, fact(peer), true)",
  "voters.takeEnds(recorded, fact(ends))",
  "voters.withVoters({ ...context, config: fact(context.config) })",
  "kernel.deliver(lease, peer.address, peer.boot, fact(ack))",
  "kernel.freeGone(lease, fact(ends))",
  "kernel.freeLeaver(lease, fact(lease.received))",
  "kernel.noteIdle(lease, fact(peer.address))",
  "kernel.advance(lease, fact(context))",
  "kernel.reboot(lease, fact(peer.boot))",
  "kernel.updateConfig(lease, fact({ sealed: true }))",
  "kernel.loadState(lease, fact({ saved: undefined }))",
  "kernel.noteSave(lease, fact(true))",
  "kernel.createLeaseState(fact(context), lease.observer)",
  "createContext(fact(context.config), context)",
];

/** Each call must compile with the first argument in place of `$`, but not with the second. */
const FORGERIES = [
  ["kernel.vote(lease, $)", "claim", "{ ...plainClaim, ...peer }"],
  ["kernel.vote(lease, $)", "kernel.deferredClaim(claim)", "{ ...claim, inOffice: true }"],
  ["kernel.countHeld(lease, $)", "held", "{ ...held, sequence: lease.proposer.request }"],
  ["kernel.supportRequest($)", "lease", "{ ...lease, hasLeft: false }"],
  ["voters.sendWrite($, 'blank', 0)", "recorded", "{ ...recorded, baseAt: 0 }"],
  ["voters.retire($, '')", "context.voters.listed!", "{ ...context.voters.listed!, promises: new Map() }"],
  ["peer.pings.add(context, $)", "membership.nonces.configured", "[...membership.nonces.configured]"],
  ["peer.pings.add($, membership.nonces.configured)", "context", "{ ...context, now: Infinity }"],
  ["context.effects.push($)", "{ kind: 'relocate' }", "{ kind: 'lead', leading: true, term: 1, ...view }"],
  ["context.effects.push($)", "{ kind: 'closed' }", "{ kind: 'lease', deadline: 1, wallDeadline: 1, ...view }"],
  ["insertEffect(context, 0, $)", "{ kind: 'closed' }", "context.effects[0]!"],
  ["recorded.owner.effects.push($)", "", "context.effects[0]!"],
];

const WRITES = [
  "context.config = { ...context.config, drift: -1 }",
  "context.config.drift = -1",
  "context.now = 0",
  "lease.context.wall = 0",
  "context.effects.pop()",
  "context.effects.length = 0",
  "context.effects.unshift(context.effects[0]!)",
  "context.voters.role = 'current'",
  "recorded.confirmedAt = context",
  "recorded.ended.add(peer.boot)",
  "lease.received.message = ack",
  "lease.acceptor.states.clear()",
  "lease.acceptor.supports.get(peer.boot)!.expiresAt = 0",
  "lease.proposer.leases[0] = undefined",
  "lease.proposer.leases[0]!.deadline = Infinity",
  "for (const each of lease.proposer.leases[0]!.waiting) each.elected = true",
  "kernel.beginCandidacy(lease, '', undefined).granted.add(peer.address)",
  "kernel.countReceived(lease)[0]!.elected = true",
  "kernel.countHeld(lease, held)[0]!.elected = true",
  "kernel.stateIn(lease, '').holder = undefined",
  "held.sequence = 9",
  "peer.pings.find(ack.nonce)!.sentAt = context.now",
];

/** TypeScript's error codes, so that a mistake in a statement does not pass for a refusal. */
const WRONG_TYPE = [2322, 2345];
const READ_ONLY = [2540, 2542, 2684];

const CONTROLS = [...FACTS, ...FORGERIES.map(([call, genuine]) => call.replace("$", genuine))];
const FORGED = [
  ...FACTS.map((call) => call.replace("fact(", "(")),
  ...FORGERIES.map(([call, , forged]) => call.replace("$", forged)),
];
const LINES = [HEAD, ...CONTROLS, ...FORGED, ...WRITES];

const core = readdirSync(`${ROOT}/src/core`, { recursive: true }).filter((name) => name.endsWith(".ts"))
  .map((name) => `src/core/${name.replaceAll("\\", "/")}`).sort()
  .map((path) => ({ path, text: Deno.readTextFileSync(`${ROOT}/${path}`) }));
const program = programOf([...core, { path: "src/core/witness/example.ts", text: LINES.join(";\n") }]);
const planted = program.getSourceFile("/src/core/witness/example.ts");
const errors = program.getSemanticDiagnostics(planted)
  .map(({ code, start }) => ({ code, line: LINES[planted.getLineAndCharacterOfPosition(start).line] }));

function notRefused(lines: string[], codes: number[]): string[] {
  return lines.filter((each) => !errors.some(({ line, code }) => line === each && codes.includes(code)));
}

Deno.test("calls with genuine arguments compile", () => {
  assertEquals(errors.filter(({ line }) => line === HEAD || CONTROLS.includes(line)), []);
});

Deno.test("policy cannot pass a fact, forge an object of the kernel, or emit its effects", () => {
  assertEquals(notRefused(FORGED, WRONG_TYPE), []);
});

Deno.test("policy cannot write the context or the kernel's state", () => {
  assertEquals(notRefused(WRITES, READ_ONLY), []);
});

Deno.test("only the files that the protocol page names make facts", () => {
  const page = Deno.readTextFileSync(`${ROOT}/docs/internals/protocol.md`);
  const row = page.split("\n").find((line) => /^\|[^|]*`fact`/u.test(line));
  const outside = core.filter(({ path }) => !/^src\/core\/(lease\/|voters\/|util\/access|context|fact)/u.test(path));
  assertEquals(
    outside.filter(({ text }) => /\/fact\.ts"|\bFact</u.test(text)).map(({ path }) => path),
    row.match(/core\/\w+\.ts/gu).map((path) => `src/${path}`).sort(),
  );
});
