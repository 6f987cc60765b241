import { assertEquals, assertMatch } from "@std/assert";
import config from "../../../deno.json" with { type: "json" };
import { whyTaken } from "../../../scripts/release/checks.ts";
import { ROOT } from "../../../support/base/process.ts";
import { LAST_RELEASE, RELEASES } from "../../../scripts/release/releases.ts";

const NUMBERED = RELEASES.slice(1);

Deno.test("each release has a version of its own, and so has the next", () => {
  assertEquals(whyTaken(config.version), undefined);
  assertEquals(new Set(NUMBERED.map(({ version }) => version)).size, NUMBERED.length);
});

Deno.test("the changelog begins with the next version, and the page on upgrading names the last release", () => {
  const sections = Deno.readTextFileSync(`${ROOT}/CHANGELOG.md`).match(/(?<=^## \[)[^\]]+/gmu)!;
  assertEquals(sections.slice(0, 2), [config.version, LAST_RELEASE.version]);
  const page = Deno.readTextFileSync(`${ROOT}/docs/operating/upgrading.md`);
  assertMatch(
    page,
    new RegExp(`last release is ${LAST_RELEASE.version}, the commit\\s\`${LAST_RELEASE.commit}\``, "u"),
  );
});
