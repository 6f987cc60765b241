import { assert, assertEquals } from "@std/assert";
import { ScriptedWitness, TIMEOUT } from "./scripted_witness.ts";

Deno.test("a member writes a notice for an outgoing set when the current one has lapsed", () => {
  const stage = new ScriptedWitness({});
  const { a, b, c, world } = stage;
  stage.found([a]);
  stage.exile(a);
  stage.append(b, [b]);
  stage.run(200);
  world.command(b, { kind: "close", graceful: false });
  stage.run(2 * TIMEOUT);
  stage.free.add(c);
  stage.takesOver(c);
});

Deno.test("a member leads among voters whose timeout is half of its own", () => {
  const timeouts = [TIMEOUT];
  const stage = new ScriptedWitness({
    witness: { timeouts },
    machines: [{}, { eligible: false }, { eligible: false }],
  });
  const { a, b, world } = stage;
  world.crash(b);
  timeouts[0] = TIMEOUT / 2;
  world.start(b);
  stage.run(200);
  stage.found([a, b], { timeout: TIMEOUT / 2 });
  stage.run(2 * TIMEOUT);
  assert(a.believes(world.now), "a should still lead");
  assertEquals(world.judge.elections, 1);
});

Deno.test("members with different timeouts stop writing although none of them leads", () => {
  const timeouts = [TIMEOUT];
  const machines = [{ eligible: false }, { eligible: false }, { eligible: false }];
  const stage = new ScriptedWitness({ witness: { timeouts }, machines });
  const { b, world, register } = stage;
  world.crash(b);
  timeouts[0] = TIMEOUT / 2;
  world.start(b);
  for (const member of world.machines) stage.free.add(member);
  stage.run(8 * TIMEOUT);
  const { writes } = register.counts;
  stage.run(5 * TIMEOUT);
  assertEquals([register.counts.writes, register.record?.sets.length], [writes, 1]);
});

Deno.test("a leader with a timeout of three intervals keeps its voters when a heartbeat is late", () => {
  const stage = new ScriptedWitness({ witness: { timeouts: [300] } });
  const { a, b, c, world, register } = stage;
  world.crash(c);
  stage.found([a, b], { timeout: 300 });
  stage.free.add(a);
  stage.run(2 * TIMEOUT);
  const { deadline } = a.view;
  stage.until("a renews its lease", () => a.view.deadline > deadline);
  world.pause(b, 205);
  world.pause(a, 195);
  stage.run(TIMEOUT);
  assertEquals(register.counts.writes, 1);
});

Deno.test("writes that hung during an outage delay no write after it", () => {
  const stage = new ScriptedWitness({ witness: { outages: [{ outage: 60 * TIMEOUT, shortOutage: 60 * TIMEOUT }] } });
  const { a, b, c, world, register } = stage;
  stage.found([a, b, c], { outage: 60 * TIMEOUT });
  stage.free.add(a);
  stage.run(2 * TIMEOUT);
  register.lags.set(a.index, { forth: 60 * TIMEOUT, back: 0 });
  world.crash(c);
  stage.run(10 * TIMEOUT);
  register.heal();
  stage.run(7 * TIMEOUT);
  assertEquals(register.record!.sets.at(-1)!.voters.length, 2);
});
