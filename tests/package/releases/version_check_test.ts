import { assertEquals, assertMatch } from "@std/assert";
import config from "../../../deno.json" with { type: "json" };
import { whyTaken } from "../../../scripts/release/checks.ts";
import { ROOT } from "../../../scripts/base/process.ts";
import { RELEASES } from "../../../scripts/release/releases.ts";

const NUMBERED = RELEASES.slice(1);

Deno.test("each release has a version of its own, and so has the next", () => {
  assertEquals(whyTaken(config.version), undefined);
  assertEquals(new Set(NUMBERED.map(({ version }) => version)).size, NUMBERED.length);
});

Deno.test("the changelog and the page on upgrading call each release by its version", () => {
  const sections = Deno.readTextFileSync(`${ROOT}/CHANGELOG.md`).match(/(?<=^## \[)[^\]]+/gmu)!;
  assertEquals(sections.toReversed(), [...NUMBERED, config].map(({ version }) => version));
  const page = Deno.readTextFileSync(`${ROOT}/docs/upgrading.md`);
  for (const { version, commit } of NUMBERED) assertMatch(page, new RegExp(`^\\| ${version} +\\| \`${commit}\``, "mu"));
});

Deno.test("every release since 0.1.0 has the same major version of the wire", () => {
  assertEquals(NUMBERED.filter(({ wire }) => wire !== 2), []);
});
