import { assert, assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { findNonce } from "../../../src/relay/admission_nonces.ts";
import { fenceFixtureOf } from "./fence_rows.ts";
import { fixturePath, readFixture } from "./fixtures.ts";
import { fixtureOf, scenesOf } from "./records.ts";
import { RELEASES } from "../../../scripts/release/releases.ts";
import { recordsIn } from "./stores.ts";

Deno.test("each release has its fixtures", () => {
  const paths = RELEASES.flatMap((release, index) =>
    ["leases.json", ...index > 0 ? ["state"] : [], ...scenesOf(release).map(fixtureOf)]
      .concat(release.fences?.map(fenceFixtureOf) ?? []).map((name) => fixturePath(release.commit, name))
  );
  assertEquals(
    paths.filter((path) => !existsSync(path)),
    [],
    "tests/package/releases/add.ts writes fixtures",
  );
});

for (const { commit, stores } of RELEASES.filter(({ hasJobControl }) => hasJobControl)) {
  Deno.test(`${commit}: each store has a history, commands and a schedule under a lease`, () => {
    for (const kind of stores) {
      const has = (end, field, format) =>
        recordsIn(readFixture(commit, fixtureOf({ kind, end })).contents, field).some((each) => each[field] >= format);
      assert(has("closed", "democracy-history", 1) && has("closed", "democracy-commands", 1), kind);
      assert(has("leased", "democracy-job", 2), kind);
    }
  });

  Deno.test(`${commit}: a member finds the nonce of its newcomer`, async () => {
    const { contents } = readFixture(commit, fixtureOf({ kind: "postgres", end: "closed" }));
    const [{ nonces }] = recordsIn(contents, "democracy-admission");
    assertEquals(await findNonce({ read: (key) => contents.texts[key] }, "billing", nonces[0]), "present");
  });
}
