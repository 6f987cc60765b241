import { assertEquals } from "@std/assert";
import { withTraits } from "../../src/contracts/store_traits.ts";
import { LEASE_TRAITS } from "../../src/kubernetes/lease_store.ts";
import { jobAdmin, runOnce } from "../../src/jobs/mod.ts";
import { LeaseDraft } from "../../src/kubernetes/lease_draft.ts";
import { annotationOf } from "../../src/kubernetes/annotated_lease.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";

Deno.test("removed jobs give way in a Lease, and a finished one does not", async () => {
  await using fake = new FakeDemocracy();
  // Other annotations leave little room, so that few rounds fill it.
  const annotations = { other: "x".repeat(235_000) };
  const read = (key) => Promise.resolve(annotations[annotationOf(key)]);
  const swap = (key, expected, next) => {
    if (annotations[annotationOf(key)] !== expected) return Promise.resolve(false);
    const draft = new LeaseDraft({ metadata: { annotations } });
    if (!draft.put(key, next)) return Promise.reject(new Error("full"));
    for (const [name, text] of Object.entries(draft.changes)) {
      if (text === undefined) delete annotations[name];
      else annotations[name] = text;
    }
    return Promise.resolve(true);
  };
  const store = withTraits({ read, swap }, LEASE_TRAITS);
  await runOnce(fake, "kept", () => {}, { store });
  for (let round = 0; round < 250; round++) {
    const name = String(round).padStart(60, "0");
    await runOnce(fake, name, () => {}, { store });
    await jobAdmin(fake).remove(name);
  }
  assertEquals((await jobAdmin(fake).list()).map(({ name, last }) => [name, last.outcome]), [["kept", "succeeded"]]);
});
