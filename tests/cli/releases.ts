/** The records that one `runOnce` for each release leaves behind. */

import { runOnce } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { local } from "../../src/witness/local.ts";
import { callsOf } from "../../support/harness/calls_of.ts";
import { quiet } from "../../support/harness/members.ts";

/** Records finished jobs of the cluster "shop" in a local store, and returns their names, sorted. */
export async function recordReleases(directory: string, count: number): Promise<string[]> {
  const names = Array.from({ length: count }, (_, release) => `migrations-1.${release}.0`);
  const store = callsOf(local("shop", { directory }).witness);
  const member = new FakeDemocracy({ cluster: "shop", id: "shop-7d9c6b5f4d-x2k8q", now: Date.now(), logger: quiet });
  for (const name of names) await runOnce(member, name, () => {}, { store });
  await member.close();
  return names.sort();
}
