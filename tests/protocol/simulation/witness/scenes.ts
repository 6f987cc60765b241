/**
 * Scenes that take each safety rule of the witness to its limit. The real core keeps every promise in them, and a core
 * with that rule weakened does not. Unlike a seed, a scene does the same after a change to the protocol.
 *
 * @module
 */

import { Failure } from "../../../../support/simulate/checkers/failure.ts";
import { EPOCH } from "../../../../support/simulate/world/machine.ts";
import type { Effect } from "../../../../src/core/effect.ts";
import { type Member, OUTAGE, ScriptedWitness, type Setting, TIMEOUT } from "./scripted_witness.ts";

/** A scene and its setting. */
export interface Scene extends Setting {
  readonly play: (stage: ScriptedWitness) => void;
}

/** `a` is the only voter, and `b` and `c` reach only the witness. */
function apart(stage: ScriptedWitness): void {
  stage.found([stage.a]);
  stage.world.separate([stage.a]);
}

/** `a` is the only voter. `b` has written a notice, of which `c` knows nothing. */
function announceUnseen(stage: ScriptedWitness): void {
  stage.found([stage.a]);
  stage.exile(stage.c);
  stage.announce(stage.b);
}

/** `b` writes how long the notice has stood, and `c` finishes the wait. */
function handOnWait(stage: ScriptedWitness): void {
  stage.write(stage.b, () => "stood");
  stage.register.offline.delete(stage.c.index);
  stage.run(200);
  stage.register.heal();
  stage.usurp(stage.c);
  stage.takesOver(stage.c);
}

/** `b` recovers the cluster by a notice. */
function recover(stage: ScriptedWitness): void {
  stage.announce(stage.b);
  stage.usurp(stage.b);
  stage.takesOver(stage.b);
}

/** `a` moves from one outage to another, and is then replaced by a notice. */
function recoverAfterMove(stage: ScriptedWitness, from: number, to: number): void {
  const { a } = stage;
  stage.found([a], { outage: from });
  stage.append(a, [a], { outage: to });
  stage.run(1.5 * TIMEOUT);
  stage.write(a, (self) => {
    return { keep: self.recorded.record!.sets.slice(1), notice: false };
  });
  stage.run(300);
  stage.exile(a);
  recover(stage);
}

/** `b` and `c` move on to a new set at the moment when `a` is cut off. */
function moveOn(stage: ScriptedWitness, timeout: number): void {
  const { a, b, c } = stage;
  stage.found([a, b, c], { timeout });
  stage.exile(a);
  stage.append(b, [b]);
  stage.usurp(b);
  stage.takesOver(b);
}

/** `a` leads on the vote of `b` alone, and `c` learns that `b` is gone. */
function outliveVoter(stage: ScriptedWitness): void {
  const { a, b, c, world } = stage;
  world.separate([c]);
  stage.run(2 * TIMEOUT);
  stage.write(b, () => ({ found: stage.setOf([b]) }));
  stage.until("a leads", () => a.believes(world.now));
  stage.run(300);
  const gone = [stage.register.record!.sets[0]!.voters[0]!.place];
  stage.exile(a);
  world.crash(b);
  world.command(c, { kind: "ends", ended: [], gone, isAlone: false });
  stage.usurp(c);
  stage.takesOver(c);
}

function slowDown({ world }: ScriptedWitness, from: Member, to: Member, ms: number): void {
  world.network.setLink(from.index, to.index, { ...world.plan.weather, delay: { kind: "uniform", low: ms, high: ms } });
}

/** Makes a voter's votes in one election get lost. */
function withhold(voter: Member, election: string, from: Member, effect: Effect): Effect {
  if (from !== voter || effect.kind !== "send" || !("answer" in effect.message) || !effect.message.answer) {
    return effect;
  }
  const votes = effect.message.answer.votes.filter((vote) => vote.election !== election);
  return { ...effect, message: { ...effect.message, answer: { ...effect.message.answer, votes } } };
}

/** The scenes by name. */
export const SCENES = {
  "a notice": {
    play(stage) {
      apart(stage);
      recover(stage);
    },
  },
  "a notice while answers are slow": {
    play(stage) {
      apart(stage);
      stage.register.lags.set(stage.a.index, { forth: 0, back: OUTAGE / 2 });
      stage.run(TIMEOUT);
      recover(stage);
    },
  },
  "a notice that is slow to arrive": {
    play(stage) {
      apart(stage);
      stage.register.lags.set(stage.b.index, { forth: OUTAGE / 2, back: 0 });
      stage.announce(stage.b);
      stage.register.offline.add(stage.c.index);
      stage.usurp(stage.b);
      stage.until("the notice is stored", () => stage.register.record!.notice);
      stage.register.lags.clear();
      stage.takesOver(stage.b);
    },
  },
  "a notice while only a distant voter reaches the witness": {
    play(stage) {
      const { a, b, c, world, register } = stage;
      stage.found([a, c]);
      world.separate([b]);
      register.offline.add(a.index);
      slowDown(stage, c, a, TIMEOUT / 2);
      stage.run(TIMEOUT);
      recover(stage);
    },
  },
  "a notice while only a distant follower reaches the witness": {
    play(stage) {
      const { a, b, c, world, register } = stage;
      stage.found([a]);
      world.separate([b]);
      register.offline.add(a.index);
      slowDown(stage, c, a, 0.7 * TIMEOUT);
      stage.run(2 * OUTAGE);
      recover(stage);
    },
  },
  "a notice after a move to the short outage": { play: (stage) => recoverAfterMove(stage, OUTAGE, OUTAGE / 2) },
  "a notice after a move to the long outage": { play: (stage) => recoverAfterMove(stage, OUTAGE / 2, OUTAGE) },
  "a leader whose lease outlives its end": {
    witness: { hasPlaces: false, proofDelay: 1e9 },
    play(stage) {
      const { a, b, c, world } = stage;
      stage.found([a, b, c]);
      const ended = [stage.register.record!.sets[0]!.voters[0]!.place];
      // It stands for the command of `exec`, which goes on until the lease has run out.
      stage.exile(a);
      for (const member of [b, c]) world.command(member, { kind: "ends", ended, gone: [], isAlone: false });
      stage.until("another leads", () => b.believes(world.now) || c.believes(world.now));
    },
  },
  "a notice that is removed and written again": {
    play(stage) {
      const { a, b, c, register } = stage;
      apart(stage);
      stage.announce(b);
      for (const { index } of [b, c]) register.offline.add(index);
      stage.run(200);
      stage.announce(a, false);
      stage.run(OUTAGE / 2);
      stage.announce(a);
      register.heal();
      stage.usurp(b);
      stage.takesOver(b);
    },
  },
  "a wait that another member finishes": {
    play(stage) {
      announceUnseen(stage);
      stage.run(OUTAGE / 2);
      handOnWait(stage);
    },
  },
  "progress that is written while a read is under way": {
    play(stage) {
      announceUnseen(stage);
      stage.register.heal();
      stage.register.lags.set(stage.c.index, { forth: OUTAGE / 4, back: 0 });
      stage.run(OUTAGE / 2);
      handOnWait(stage);
    },
  },
  "progress of a notice that is removed and written again": {
    play(stage) {
      announceUnseen(stage);
      stage.run(OUTAGE / 2);
      stage.write(stage.b, () => "stood");
      for (const notice of [false, true]) {
        stage.run(200);
        stage.announce(stage.a, notice);
      }
      stage.run(200);
      handOnWait(stage);
    },
  },
  "a notice on sets with different outages": {
    play(stage) {
      stage.found([stage.a]);
      stage.exile(stage.a);
      stage.append(stage.b, [stage.b], { outage: OUTAGE / 2 }, true);
      stage.usurp(stage.b);
      stage.takesOver(stage.b);
    },
  },
  "a deletion": {
    play(stage) {
      apart(stage);
      stage.register.erase();
      stage.usurp(stage.b);
      stage.takesOver(stage.b);
    },
  },
  "a deletion that the leader does not see": {
    machines: [{}, { eligible: false }, { eligible: false }],
    play(stage) {
      const { a, b, register } = stage;
      stage.found([a, b]);
      stage.announce(a, false);
      register.offline.add(a.index);
      register.erase();
      stage.usurp(b);
      stage.until("there is a new set", () => stage.isAlone(b));
      stage.run(2 * TIMEOUT);
    },
  },
  "an answer from before a deletion": {
    play(stage) {
      const { a, b, register } = stage;
      apart(stage);
      register.lags.set(a.index, { forth: 0, back: 1.5 * OUTAGE });
      stage.run(200);
      register.heal();
      register.erase();
      stage.usurp(b);
      stage.takesOver(b);
      stage.run(200);
      register.offline.add(a.index);
      stage.run(OUTAGE);
    },
  },
  "an answer from before a move": {
    play(stage) {
      const { a, b, register } = stage;
      stage.found([a]);
      register.lags.set(a.index, { forth: 0, back: 2.5 * TIMEOUT });
      stage.run(200);
      register.heal();
      stage.append(a, [b]);
      stage.run(200);
      stage.exile(a);
      stage.usurp(b);
      stage.takesOver(b);
      stage.run(2 * TIMEOUT);
    },
  },
  "a move": { play: (stage) => moveOn(stage, TIMEOUT) },
  "a move from a set with a shorter timeout": { play: (stage) => moveOn(stage, TIMEOUT / 2) },
  "a move that the leader is not told of": {
    play(stage) {
      const { a, b, c } = stage;
      stage.found([a, b, c]);
      stage.register.offline.add(a.index);
      stage.tamper = (_, effect) => effect.kind === "send" && effect.message.kind === "record" ? undefined : effect;
      stage.append(b, [b]);
      stage.usurp(b);
      stage.until("the old set is dropped", () => stage.isAlone(b));
      stage.run(TIMEOUT);
    },
  },
  "a move by a minority": {
    play(stage) {
      const { a, b, c } = stage;
      stage.found([a, b, c]);
      stage.exile(a, b);
      stage.append(c, [c]);
      stage.usurp(c);
      stage.run(3 * TIMEOUT);
    },
  },
  "a move that is never stored": {
    play(stage) {
      const { a, b, c } = stage;
      stage.found([a, b, c]);
      stage.exile(b, c);
      stage.append(b, [b]);
      stage.run(2 * TIMEOUT);
    },
  },
  "two voters that are cut off from each other": {
    play(stage) {
      stage.found([stage.a, stage.b]);
      stage.world.separate([stage.a]);
      stage.run(2 * TIMEOUT);
    },
  },
  "a voter that restarts on the other side": {
    machines: [{}, { eligible: false }],
    play(stage) {
      const { a, b, c, world } = stage;
      stage.found([a, b, c]);
      world.network.cut(a.index, c.index);
      stage.run(2 * TIMEOUT);
      world.separate([a]);
      world.crash(b);
      world.start(b);
      stage.run(2 * TIMEOUT);
    },
  },
  "a leader whose only voter is gone": {
    machines: [{}, { eligible: false }],
    witness: { hasPlaces: false, proofDelay: 1e9 },
    play: outliveVoter,
  },
  "a member that started alone, and the voters after it": {
    machines: [{}, { eligible: false }],
    witness: { hasPlaces: false, proofDelay: 1e9 },
    play(stage) {
      const { a, b, c, world } = stage;
      for (const member of [a, b, c]) world.crash(member);
      for (const member of [c, a, b]) world.start(member);
      stage.run(200);
      outliveVoter(stage);
    },
  },
  "a voter that closes": {
    play(stage) {
      const { a, b, c, world } = stage;
      stage.found([a, b]);
      world.separate([c]);
      stage.free.add(b);
      stage.usurp(c);
      world.command(b, { kind: "close", graceful: true });
      stage.takesOver(c);
    },
  },
  "a leader that closes with a token ahead of all clocks": {
    play(stage) {
      const { a, b, world } = stage;
      apart(stage);
      world.command(a, { kind: "advance-term", term: EPOCH + 3_600_000 });
      stage.run(200);
      stage.free.add(a);
      stage.usurp(b);
      world.command(a, { kind: "close", graceful: true });
      stage.takesOver(b);
    },
  },
  "a lease that keeps its deadline beside a lead with other votes": {
    play(stage) {
      const { a, b, c, world } = stage;
      stage.found([a, b, c]);
      // In this order, and with b answering last, the lease with all votes gets a lower slot than that without c.
      slowDown(stage, b, a, 5);
      stage.tamper = (from, effect) => withhold(b, "without b", from, withhold(c, "without c", from, effect));
      for (const election of ["without b", "with all", "without c"]) {
        world.command(a, { kind: "enter", election, byWeight: true, rebalances: false });
        stage.run(500);
      }
      world.separate([b]);
      const promiseEnds = world.now + TIMEOUT / b.plan.rate;
      stage.run(300);
      // Under this set no lease can be counted, so all keep their deadlines.
      stage.append(a, [a, b], { timeout: 200 });
      world.crash(c);
      world.start(c);
      stage.run(150);
      stage.announce(a, false);
      stage.run(promiseEnds - world.now + 5);
      if (a.leads("without c", world.now)) throw new Failure(world.now, "stale", "a leads on a vote that has expired");
    },
  },
} satisfies Record<string, Scene>;

/** Plays a scene, and returns the promise that it breaks, if any. */
export function playScene({ play, ...setting }: Scene): Failure | undefined {
  try {
    play(new ScriptedWitness(setting));
    return undefined;
  } catch (error) {
    if (error instanceof Failure) return error;
    throw error;
  }
}
