/** What an operator's command reports: whether it may be stored after a failure, and what delays it. */

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { withTraits } from "../../../src/contracts/store_traits.ts";
import { Admin } from "../../../src/jobs/admin/admin.ts";
import { jobAdmin, JobError } from "../../../src/jobs/mod.ts";
import { formatNames } from "../../../src/jobs/records/names.ts";
import { formatJob } from "../../../src/jobs/records/record.ts";
import { mapStore } from "../../../support/harness/map_store.ts";

const RUN = { at: 2000, startedAt: 2001, duration: null, runner: "m", attempt: 1, token: 9, error: null };

function storeWith(outcome) {
  const plan = { pattern: "0 3 * * *", timezone: "UTC", since: 0 };
  const record = { plan, last: { ...RUN, outcome }, failures: 0, givenUp: [[1000, 1, 1001]] };
  return mapStore({ "shop/jobs": formatNames(["a"]), "shop/jobs/a": formatJob(record) });
}

const away = () => Promise.reject(new Error("away"));

/** Each fault changes a store, and says whether a command may then be stored. */
const FAULTS = {
  "is away from the start": [false, () => ({ read: away, swap: away })],
  "denies the write": [false, ({ read }) => withTraits({ read, swap: away }, { isDenial: () => true })],
  "does not answer the write": [true, ({ read }) => ({ read, swap: away })],
  "takes the write and then fails": [true, ({ read, swap }) => {
    let hasFailed = false;
    return {
      read: (key) => hasFailed ? away() : read(key),
      swap: (...call) => swap(...call).then(() => (hasFailed = true, away())),
    };
  }],
};

for (const [fault, [mayBeStored, spoil]] of Object.entries(FAULTS)) {
  Deno.test(`if the store ${fault}, a command ${mayBeStored ? "may be" : "is not"} stored`, async () => {
    for (const verb of ["trigger", "pause", "resume", "cancel", "retry", "dismiss", "remove"]) {
      const store = spoil(storeWith(verb === "cancel" ? "running" : "succeeded"));
      const error = await assertRejects(() => jobAdmin({ cluster: "shop", store })[verb]("a"), JobError);
      assertEquals(error.mayBeStored, mayBeStored, verb);
      assertMatch(error.message, mayBeStored ? /^The command to .* may have been stored, but .*away/u : /^Cannot /u);
    }
  });
}

Deno.test("a command of several steps may be stored if the store fails after the first", async () => {
  for (const verb of ["cancel", "retry", "remove"]) {
    const { read, swap } = storeWith(verb === "cancel" ? "running" : "succeeded");
    let hasWritten = false;
    const store = {
      read: (key) => hasWritten ? away() : read(key),
      swap: (...call) => (hasWritten = true, swap(...call)),
    };
    const error = await assertRejects(() => jobAdmin({ cluster: "shop", store })[verb]("a"), JobError);
    assertEquals(error.mayBeStored, true, verb);
  }
});

Deno.test("a refusal is not stored, and a write whose answer is lost is confirmed by a read", async () => {
  const { read, swap } = storeWith("succeeded");
  const admin = jobAdmin({ cluster: "shop", store: { read, swap: (...call) => swap(...call).then(away) } });
  for (const refused of [() => admin.cancel("a"), () => admin.pause("b")]) {
    assertEquals((await assertRejects(refused, JobError, "Cannot")).mayBeStored, false);
  }
  assertEquals(await admin.trigger("a"), undefined);
});

Deno.test("a command says what delays it, or that it adds nothing", async () => {
  const rows = [
    ["succeeded", "trigger trigger", [undefined, "already asked"]],
    ["running", "trigger trigger trigger", ["running", "already asked", "already asked"]],
    ["lost", "trigger retry", ["lost run", "lost run"]],
    ["succeeded", "retry retry", [undefined, "already asked"]],
    ["succeeded", "resume pause trigger retry resume", ["idle", undefined, undefined, "paused", undefined]],
    ["running", "retry pause", ["running", "running"]],
  ];
  for (const [outcome, verbs, expected] of rows) {
    const admin = new Admin({ cluster: "shop", store: storeWith(outcome) });
    const caveats = [];
    for (const verb of verbs.split(" ")) {
      caveats.push(verb === "retry" ? (await admin.retry("a")).caveat : await admin[verb]("a"));
    }
    assertEquals(caveats, expected, `${verbs} after ${outcome}`);
  }
});
