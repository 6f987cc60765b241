import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { parse } from "yaml";
import { capture, mustRun, ROOT } from "../../support/base/process.ts";
import CONFIG from "../../deno.json" with { type: "json" };
import { manifestOf } from "../../scripts/npm/manifest.ts";
import { type Candidate, obstaclesOf, whyNotPackage } from "../../scripts/release/checks.ts";
import { type Publication, publish } from "../../scripts/release/publish.ts";
import { filesIn } from "../../scripts/test/groups.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { toolTest } from "../tools.ts";

const READY: Candidate = {
  version: "1.2.3",
  outdated: [],
  changelog: "# Changelog\n\n## [1.2.3] - 2026-01-31\n\n## [1.2.2] - 2025-12-01\n",
  tag: "v1.2.3",
  repository: "https://forge.example/polis/democracy",
  changes: [],
};

Deno.test("release: a ready release passes, with a matching tag or none", () => {
  assertEquals(obstaclesOf(READY), []);
  assertEquals(obstaclesOf({ ...READY, tag: undefined }), []);
});

Deno.test("release: each problem is reported with its value", () => {
  const wrong: [Partial<Candidate>, RegExp][] = [
    [{ tag: "v1.2.4" }, /the tag must be "v1\.2\.3", got "v1\.2\.4"/],
    [{ tag: "1.2.3" }, /the tag must be "v1\.2\.3", got "1\.2\.3"/],
    [{ outdated: ["package.json"] }, /"deno task build:manifest" to update package\.json/],
    [{ changelog: "## [1.2.2] - 2026-01-31" }, /CHANGELOG\.md must have a section "## \[1\.2\.3\]/],
    [{ changelog: "## [1.2.3] - unreleased" }, /a date like 2026-01-31, got "unreleased"/],
    [{ changelog: "## [1x2x3] - 2026-01-31" }, /must have a section/],
    [{ version: "0.3.0", tag: "v0.3.0", changelog: "## [0.3.0] - 2026-01-31" }, /608ed1cf already has the version/],
    [{ repository: undefined }, /DEMOCRACY_REPOSITORY/],
    [{ changes: ["mod.ts"] }, /uncommitted changes: mod\.ts/],
  ];
  for (const [changes, expected] of wrong) {
    const [obstacle, ...others] = obstaclesOf({ ...READY, ...changes });
    assertMatch(obstacle ?? "", expected);
    assertEquals(others, []);
  }
  assertEquals(obstaclesOf({ ...READY, version: "one", tag: undefined }).length, 2);
});

Deno.test("release: the task reports what is missing, and exits with 1", async () => {
  const env = { DEMOCRACY_REPOSITORY: "/srv/nowhere" };
  const args = ["run", "--quiet", "-A", "--no-check", `${ROOT}/scripts/release.ts`, "--dry-run", "--tag", "v0.0.0"];
  args.push("--tarball", "no_such.tgz");
  const { code, stderr } = await capture(Deno.execPath(), args, { env });
  assertEquals(code, 1, stderr);
  assertMatch(stderr, /^release: the tag must be "v\d+\.\d+\.\d+", got "v0\.0\.0"$/m);
  assertMatch(stderr, /^release: the repository URL is unknown/m);
  assertMatch(stderr, /^release: cannot read the package .*no_such\.tgz/m);
});

Deno.test("release: a tarball that is already built must have this name, version and repository", async () => {
  using folder = temporaryFolder();
  const manifest = { name: "@a/b", version: "1.2.3" };
  await Deno.mkdir(`${folder.cwd}/package`);
  await Deno.writeTextFile(`${folder.cwd}/package/package.json`, JSON.stringify(manifest));
  await mustRun("tar", ["-czf", "b.tgz", "package"], folder);
  const tarball = `${folder.cwd}/b.tgz`;
  assertEquals(await whyNotPackage(tarball, manifest), undefined);
  const wrong = await whyNotPackage(tarball, { ...manifest, version: "1.2.4" });
  assertEquals(wrong, `${tarball} must hold @a/b@1.2.4, got @a/b@1.2.3`);
  const unnamed = await whyNotPackage(tarball, manifest, "https://example.com/a/b");
  assertEquals(unnamed, `${tarball} must name the repository https://example.com/a/b, got none`);
  const built = manifestOf(CONFIG, "https://example.com/a/b");
  await Deno.writeTextFile(`${folder.cwd}/package/package.json`, JSON.stringify(built));
  await mustRun("tar", ["-czf", "b.tgz", "package"], folder);
  assertEquals(await whyNotPackage(tarball, CONFIG, "https://example.com/a/b"), undefined);
});

/** Publishes with stand-ins for both programs, and appends their commands to `ran`. `failing` is one of them. */
function rehearse(changes: Partial<Publication>, onNpm: unknown, ran: string[], failing = ""): Promise<void> {
  const publication = { name: "@a/b", version: "1.2.3", tarball: "b.tgz", ...changes };
  const run = (program, args) => {
    const command = [program, ...args].join(" ");
    const isView = args[0] === "view";
    if (!isView) ran.push(command);
    const ok = isView ? typeof onNpm !== "number" : command !== failing;
    const stderr = ok ? "" : `npm error code E${onNpm}`;
    return Promise.resolve({ ok, code: ok ? 0 : 1, stdout: JSON.stringify(onNpm), stderr, timedOut: false });
  };
  return publish(publication, run, async (program, args) => (await run(program, args)).ok);
}

const [TO_NPM, TO_JSR] = ["npm publish b.tgz --tag latest", "deno publish"];

Deno.test("publish: both registries are rehearsed, npm goes first, and a second run does only the rest", async () => {
  const ran: string[] = [];
  await assertRejects(() => rehearse({}, "1.2.2", ran, TO_JSR), Error, "run the release again");
  assertEquals(ran.splice(0), [`${TO_NPM} --dry-run`, `${TO_JSR} --dry-run`, TO_NPM, TO_JSR]);
  await rehearse({}, ["1.2.2", "1.2.3"], ran);
  assertEquals(ran.splice(0), [`${TO_JSR} --dry-run`, TO_JSR]);
  for (const failing of [`${TO_JSR} --dry-run`, TO_NPM]) {
    await assertRejects(() => rehearse({}, "1.2.2", ran, failing), Error, failing);
    assertEquals(ran.splice(0).at(-1), failing);
  }
});

Deno.test("publish: nothing is sent until npm has the package, and a prerelease gets the tag next", async () => {
  const ran: string[] = [];
  await assertRejects(() => rehearse({}, 404, ran), Error, "Before the first release");
  await assertRejects(() => rehearse({}, 503, ran), Error, "Cannot ask npm");
  assertEquals(ran, []);
  await rehearse({ version: "1.2.3-rc.1" }, "0.0.0", ran);
  assertEquals(ran.slice(2), ["npm publish b.tgz --tag next", TO_JSR]);
});

Deno.test("workflows: the release asks for provenance, and the package does not", () => {
  const { jobs } = parse(Deno.readTextFileSync(`${ROOT}/.github/workflows/release.yml`));
  const step = jobs.publish.steps.find(({ run }) => run?.includes("release --publish"));
  assertEquals(step.env.NPM_CONFIG_PROVENANCE, "true");
  assertEquals(manifestOf(CONFIG, undefined).publishConfig, { access: "public" });
});

await toolTest({ program: "actionlint", probe: ["-version"] }, "workflows: actionlint finds nothing", async () => {
  const files = filesIn(".github/workflows");
  const { ok, stdout, stderr } = await capture("actionlint", ["-shellcheck=", ...files]);
  assert(ok, stdout + stderr);
});
