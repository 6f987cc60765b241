/** When an exit after a signal waits for the store. */

import { assert, assertEquals, assertGreaterOrEqual } from "@std/assert";
import { Latch } from "../../../../src/ipc/latch.ts";
import { recordExit } from "../../../../src/relay/worker/exit.ts";
import { ScriptedWitness, TIMEOUT } from "./scripted_witness.ts";

/** `a` leads, and the first `count` members vote. */
function cluster(count = 3) {
  const stage = new ScriptedWitness({});
  stage.found(stage.world.machines.slice(0, count));
  return stage;
}

/** Begins the exit of a member whose work is still ending. Its store never answers, or fails at once. */
function exit({ world, states }, member, { hasRuns = false, storeFails = false } = {}) {
  const [mayLeave, mayExit, recorded] = [new Latch(), new Latch(), new Latch()];
  const command = {
    writes: [],
    hasRuns,
    mayLeave: mayLeave.buffer,
    mayExit: mayExit.buffer,
    recorded: recorded.buffer,
  };
  const [began, timers] = [world.now, []];
  const seen = { asksStoreAfter: undefined, endsAfter: undefined };
  world.command(member, { kind: "step-down", keep: [""] });
  const review = recordExit(command, {
    member: states.get(member),
    route: {
      exit(_, onDone) {
        seen.asksStoreAfter = Math.round(world.now - began);
        if (storeFails) onDone(false);
      },
    },
    clock: { after: (ms, run) => timers.push({ at: world.now + ms, run }) },
    isOver: () => false,
    pingVoters: () => world.command(member, { kind: "ping-voters" }),
  });
  const look = () => {
    if (timers[0]?.at <= world.now) timers.shift().run();
    review();
    if ([mayLeave, mayExit, recorded].every((latch) => latch.wait(0))) seen.endsAfter ??= world.now - began;
  };
  look();
  return { seen, look, mayExit, recorded };
}

function run(stage, ms, exits) {
  for (let passed = 0; passed < ms; passed += 0.25) {
    stage.run(0.25);
    for (const { look } of exits) look();
  }
}

Deno.test("an exit that leaves a majority behind ends after one round trip, at any moment between two heartbeats", () => {
  for (const name of ["a", "b"]) {
    for (let phase = 0; phase < 100; phase += 10) {
      const stage = cluster();
      stage.run(phase);
      const leaving = exit(stage, stage[name]);
      run(stage, 3, [leaving]);
      assert(leaving.seen.endsAfter > 0, `${name} at ${phase}`);
      run(stage, 150, [leaving]);
      assertEquals(leaving.seen.asksStoreAfter, undefined);
    }
  }
});

Deno.test("an exit asks the store at once if a job runs, or if no majority is left", () => {
  for (const [count, hasRuns] of [[3, true], [2, false], [1, false]]) {
    const stage = cluster(count);
    const leaving = exit(stage, stage.a, { hasRuns });
    run(stage, 150, [leaving]);
    assertEquals(leaving.seen, { asksStoreAfter: 0, endsAfter: undefined });
  }
});

Deno.test("an exit turns to the store if a voter has just crashed", () => {
  const stage = cluster();
  stage.world.crash(stage.c);
  const leaving = exit(stage, stage.a);
  run(stage, 150, [leaving]);
  assertEquals(leaving.seen, { asksStoreAfter: 100, endsAfter: undefined });
});

Deno.test("when all members exit, a majority records its end, however close their exits are", () => {
  for (const order of ["abc", "bca", "cba"]) {
    for (const gap of [0, 0.25, 0.5, 1, 2, 5, 50]) {
      const [stage, exits] = [cluster(), []];
      for (const name of order) {
        exits.push(exit(stage, stage[name]));
        run(stage, gap, exits);
      }
      run(stage, 10, exits);
      const recording = exits.filter(({ seen }) => seen.asksStoreAfter !== undefined && seen.endsAfter === undefined);
      assertGreaterOrEqual(recording.length, 2, `${order}, ${gap} ms apart`);
    }
  }
});

Deno.test("an exit whose store fails still waits for acks that are late, but not for those of a dead voter", () => {
  for (const isDead of [false, true]) {
    const stage = cluster();
    if (isDead) stage.world.crash(stage.c);
    stage.tamper = (member, effect) => member === stage.c && effect.kind === "send" ? undefined : effect;
    const leaving = exit(stage, stage.a, { storeFails: true });
    run(stage, 150, [leaving]);
    assertEquals([leaving.seen.asksStoreAfter, leaving.mayExit.wait(0)], [100, false]);
    stage.tamper = (_, effect) => effect;
    run(stage, TIMEOUT, [leaving]);
    assertEquals([leaving.mayExit.wait(0), leaving.recorded.wait(0)], [true, !isDead]);
  }
});

Deno.test("an exit whose store fails ends at once if no ack can help", () => {
  for (const [count, hasRuns] of [[3, true], [2, false]]) {
    const stage = cluster(count);
    const { mayExit, recorded } = exit(stage, stage.a, { hasRuns, storeFails: true });
    assertEquals([mayExit.wait(0), recorded.wait(0)], [true, false]);
  }
});
