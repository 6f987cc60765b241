import { assert, assertEquals, assertGreater } from "@std/assert";
import { recordSeed } from "../../support/simulate/ui.ts";
import { readStory } from "../../src/ui/page/change.ts";
import { overlapsOf } from "../../src/ui/page/layout.ts";
import { Trace } from "../../src/ui/page/trace.ts";

/** Records a seed and builds its trace as the page would. */
function traceOf(seed: number) {
  const { outcome, story } = recordSeed(seed);
  const read = readStory(JSON.stringify(story));
  assert(read !== undefined);
  assertEquals(read.changes.length, story.changes.length, "the page understands every change");
  const trace = new Trace();
  for (const change of read.changes) trace.apply(change);
  return { outcome, story, trace };
}

const LIFE = ["starts", "crashes", "closed"];
const SEEDS = [2, 3, 4, 5, 6, 7, 8, 9].map(traceOf);

Deno.test("recording: changes are in the order of time", () => {
  for (const { story } of SEEDS) {
    const times = story.changes.map(({ at }) => at);
    assertEquals(times, times.toSorted((one, other) => one - other));
  }
});

Deno.test("recording: a belief starts at the election, under its token", () => {
  for (const { outcome, trace } of SEEDS) {
    const elections = trace.notes.filter(({ text }) => text.startsWith("ELECTED,"));
    assertEquals(elections.length, outcome.elections);
    for (const { at, id, text } of elections) {
      const belief = trace.tracks.get(id)?.beliefs.findLast(({ from }) => from <= at);
      assertEquals([id, text], [id, `ELECTED, token ${belief?.token}`]);
    }
  }
});

Deno.test("recording: beliefs do not overlap if the guarantees held", () => {
  for (const { outcome, story, trace } of SEEDS) {
    assertEquals(outcome.failure, undefined);
    if (!story.heading.exclusive) continue;
    assertEquals(overlapsOf(trace.members(story.now), story.now), []);
  }
});

Deno.test("recording: crashed and closed members are down, and cut links eventually heal", () => {
  let cuts = 0;
  let downs = 0;
  for (const { story, trace } of SEEDS) {
    cuts += story.changes.filter((change) => change.kind === "link" && change.cut).length;
    assertEquals(trace.sceneAt(story.now).cuts, []);
    for (const { at, id } of trace.notes.filter(({ text }) => text === "crashes" || text === "closed")) {
      // The simulator may restart a member at the instant of its crash.
      const last = trace.notes.findLast((note) => note.at === at && note.id === id && LIFE.includes(note.text));
      const member = trace.sceneAt(at).members.find(({ track }) => track.id === id);
      assertEquals([member?.phase, member?.belief], [last?.text === "starts" ? "up" : "down", undefined]);
      downs++;
    }
  }
  assertGreater(cuts, 0);
  assertGreater(downs, 0);
});
