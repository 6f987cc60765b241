/** How a member repairs a job's record, and which messages it believes. The store is one text in memory. */

import { assertEquals, assertRejects } from "@std/assert";
import { formatNames } from "../../src/jobs/records/names.ts";
import { formatJob, MISSED_AFTER, parseJob } from "../../src/jobs/records/record.ts";
import { RecordStore } from "../../src/jobs/records/store.ts";

const NOW = 1_000_000;
const { signal } = new AbortController();

function recordOf(outcome, run = {}, rest = {}) {
  const duration = outcome === "running" ? null : 5;
  const last = { at: 1000, startedAt: 1000, duration, runner: "m", attempt: 1, token: 7, outcome, error: null, ...run };
  return { plan: planSince(1000), last, failures: 0, ...rest };
}

const planSince = (since) => ({ pattern: "* * * * *", timezone: "UTC", since });
const [RUNNING, DONE] = [recordOf("running"), recordOf("succeeded")];
const NEXT = recordOf("running", { token: 8, at: 2000, startedAt: 2000 }, { plan: planSince(2000) });

/** The member "m", which has read `record`. While `cell.isMute`, a write is stored but rejects. */
async function having(record) {
  const [cell, warnings] = [{ text: formatJob(record), isMute: false }, []];
  const client = {
    witness: {},
    traits: {},
    persist: (_, attempt) => attempt(),
    get: () => Promise.resolve(cell.text),
    update: () => Promise.resolve(formatNames(["j"])),
    put(_, expected, next) {
      if (cell.text === expected) cell.text = next;
      return cell.isMute ? Promise.reject(new Error("no answer")) : Promise.resolve(cell.text);
    },
  };
  const clock = { now: () => 0, wall: () => NOW };
  const host = { clock, settings: { id: "m", cluster: "c" }, log: (_, event) => warnings.push(event) };
  const store = new RecordStore(host, client, { noteChange() {} }, "j");
  await store.read(signal);
  return { store, cell, warnings };
}

Deno.test("a read writes back a record that the store has lost or turned back, and warns", async () => {
  const theirs = recordOf("succeeded", { runner: "peer" });
  const cancelled = recordOf("failed", { isCancelled: true });
  for (
    const [seen, found, restored = seen] of [
      [DONE, undefined],
      [RUNNING, undefined],
      [theirs, undefined, { ...theirs, isRestored: true }],
      [DONE, RUNNING],
      [DONE, { ...DONE, last: null }],
      [DONE, recordOf("succeeded", { token: 6 })],
      [DONE, recordOf("succeeded", { at: 500 }, { plan: planSince(999) })],
      [cancelled, recordOf("failed")],
      [{ ...DONE, plan: planSince(NOW + MISSED_AFTER) }, undefined],
    ]
  ) {
    const { store, cell, warnings } = await having(seen);
    cell.text = found && formatJob(found);
    const { text } = await store.read(signal);
    assertEquals([text, cell.text, warnings], [formatJob(restored), text, ["record-lost"]]);
  }
});

Deno.test("a read leaves a later record, a removal, a withdrawn claim and the deletion of a stuck record", async () => {
  for (
    const [seen, found] of [
      [DONE, NEXT],
      [RUNNING, DONE],
      [NEXT, DONE],
      [DONE, { ...DONE, last: null, removedAt: 1 }],
      [DONE, { ...DONE, last: null, plan: null }],
      [DONE, recordOf("succeeded", { at: 500 })],
      [{ ...DONE, plan: planSince(NOW + MISSED_AFTER + 1) }, undefined],
    ]
  ) {
    const { store, cell, warnings } = await having(seen);
    const text = cell.text = found && formatJob(found);
    await store.read(signal);
    assertEquals([cell.text, warnings], [text, []]);
  }
});

Deno.test("a claim that was stored without an answer is taken back by the next read", async () => {
  const { store, cell, warnings } = await having(DONE);
  cell.isMute = true;
  assertEquals([await store.propose(store.known, NEXT, signal), store.needsRead], [false, true]);
  assertEquals(cell.text, formatJob(NEXT));
  cell.isMute = false;
  await store.read(signal);
  assertEquals([cell.text, store.needsRead, warnings], [formatJob(DONE), false, []]);
});

Deno.test("an outcome replaces its own run or an older record, keeps a cancel, and yields to a later run", async () => {
  const failed = recordOf("failed", {}, { failures: 1, thrown: 1 });
  const amendOver = async (found) => {
    const { store, cell, warnings } = await having(RUNNING);
    cell.text = formatJob(found);
    const isStored = await store.amend(failed, signal);
    const { last, failures } = parseJob(cell.text, "");
    return [isStored, last.outcome, last.isCancelled, failures, warnings];
  };
  assertEquals(await amendOver(RUNNING), [true, "failed", undefined, 1, []]);
  assertEquals(await amendOver(recordOf("running", { isCancelled: true })), [true, "failed", true, 0, []]);
  assertEquals(await amendOver(recordOf("lost", { token: 6 })), [true, "failed", undefined, 1, ["record-lost"]]);
  assertEquals(await amendOver(NEXT), [false, "running", undefined, 0, []]);
});

Deno.test("the write at an exit expects each text of its run that the store may hold, also with a cancel", async () => {
  const { store, cell } = await having(RUNNING);
  cell.isMute = true;
  await assertRejects(() => store.amend({ ...RUNNING, renewals: 1 }, signal));
  const { key, swaps } = store.lastWrite(recordOf("lost"));
  const shown = swaps.map(({ expected, next }) => {
    const [before, after] = [parseJob(expected, key), parseJob(next, key)];
    return [before.renewals, before.last.isCancelled, after.last.outcome, after.last.isCancelled];
  });
  assertEquals([key, shown], ["c/jobs/j", [
    [undefined, undefined, "lost", undefined],
    [1, undefined, "lost", undefined],
    [undefined, true, "lost", true],
    [1, true, "lost", true],
  ]]);
  assertEquals(store.lastWrite(NEXT), undefined);
});

Deno.test("a leader's message is believed only if its record is later and plausible", async () => {
  const latest = NOW + MISSED_AFTER;
  for (
    const [heard, isBelieved, token = 8] of [
      [NEXT, true],
      [recordOf("running", { startedAt: 1001 }), true],
      [DONE, false],
      [RUNNING, false],
      [recordOf("running", { token: 6, startedAt: 1001 }), false],
      [{ ...NEXT, plan: planSince(latest) }, true],
      [{ ...NEXT, plan: planSince(latest + 1) }, false],
      [recordOf("running", { token: latest }), true],
      [recordOf("running", { token: latest + 1 }), false],
      [recordOf("running", { token: latest + 1 }), true, latest + 1],
      [{ ...NEXT, plan: null }, false],
      [{ ...NEXT, removedAt: 1 }, false],
      [{ ...NEXT, floor: 1 }, false],
      [{ ...NEXT, lease: { duration: 1, renewals: 0 } }, false],
    ]
  ) {
    const { store } = await having(DONE);
    const text = formatJob(heard);
    const expected = isBelieved ? [true, text, true] : [false, formatJob(DONE), undefined];
    assertEquals([store.hear(text, token), store.known.text, store.known.isHeard], expected, text);
  }
  const { store } = await having(DONE);
  store.invalidate();
  assertEquals(store.hear(formatJob(NEXT), 8), false);
});
