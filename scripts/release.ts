/**
 * `deno task release`: validates a release and builds the npm package with dnt. `--publish` then sends it to npm and JSR.
 * `--dry-run` runs only the offline checks and builds nothing. `--tag v1.2.3` gives the tag that triggered the release.
 * `--tarball FILE` takes a package that dnt has already built, so that the workflow publishes the file that it tested.
 *
 * @module
 */

import { resolve } from "node:path";
import { outdatedFiles } from "./build_manifest.ts";
import { buildNpm } from "./build_npm.ts";
import { capture, ROOT } from "../support/base/process.ts";
import { withDnt } from "./npm/dnt.ts";
import { readConfig } from "../support/base/config.ts";
import { findRepository } from "./npm/manifest.ts";
import { NPM, packingDeno } from "../support/base/runtimes.ts";
import { type Candidate, obstaclesOf, whyNotPackage } from "./release/checks.ts";
import { stageJsr } from "./release/jsr.ts";
import { type Publication, publish, type Run, type Upload } from "./release/publish.ts";
import { Arguments, readWanted } from "../support/base/wanted.ts";

const USAGE = "Usage: deno task release [--dry-run | --publish] [--tag v1.2.3] [--tarball FILE]";

interface Wanted {
  readonly help: boolean;
  readonly dryRun: boolean;
  readonly publishes: boolean;
  readonly tag: string | undefined;
  readonly tarball: string | undefined;
}

function parse(args: readonly string[]): Wanted {
  const given = new Arguments("release", args, ["--dry-run", "--publish"], ["--tag", "--tarball"]);
  const [dryRun, publishes] = [given.has("--dry-run"), given.has("--publish")];
  if (dryRun && publishes) throw given.error("--dry-run and --publish exclude each other");
  const file = given.text("--tarball");
  // npm would take a relative path such as `npm/a.tgz` for a repository on GitHub.
  const tarball = file === undefined ? undefined : resolve(file);
  return { help: given.help, dryRun, publishes, tag: given.text("--tag"), tarball };
}

async function candidate(tag: string | undefined): Promise<Candidate> {
  const { version } = await readConfig();
  const { stdout } = await capture("git", ["status", "--porcelain"]);
  return {
    version,
    outdated: await outdatedFiles(),
    changelog: await Deno.readTextFile(`${ROOT}/CHANGELOG.md`),
    tag,
    repository: await findRepository(),
    changes: stdout.split("\n").filter((line) => line !== "").map((line) => line.slice(3)),
  };
}

async function publishStaged(publication: Publication): Promise<void> {
  using jsr = await stageJsr();
  const paths = { npm: NPM, deno: await packingDeno() };
  const options = {
    // CI hides newer versions from npm, but this must see the one that it has just published.
    npm: { cwd: ROOT, env: { npm_config_before: "" } },
    deno: { cwd: jsr.cwd },
  };
  const run: Run = (program, args) => capture(paths[program], args, options[program]);
  const upload: Upload = async (program, args) => {
    const child = new Deno.Command(paths[program], { ...options[program], args: [...args], stdin: "inherit" }).spawn();
    return (await child.status).success;
  };
  await publish(publication, run, upload);
}

async function release({ dryRun, publishes, tag, tarball: built }: Wanted): Promise<number> {
  const wanted = await candidate(tag);
  const obstacles = [...obstaclesOf(wanted)];
  const config = await readConfig();
  const wrong = built === undefined ? undefined : await whyNotPackage(built, config, wanted.repository);
  if (wrong !== undefined) obstacles.push(wrong);
  // The dry run takes long, so it waits until nothing else is in the way. `publish` has its own.
  if (obstacles.length === 0 && !publishes) {
    const published = await capture(await packingDeno(), ["publish", "--dry-run", "--allow-dirty"]);
    if (!published.ok) obstacles.push(`"deno publish --dry-run" failed:\n${published.stderr}`);
  }
  for (const obstacle of obstacles) console.error(`release: ${obstacle}`);
  if (obstacles.length > 0) {
    console.error(`release: cannot release ${wanted.version}: ${obstacles.length} to fix`);
    return 1;
  }
  console.log(`release: ${wanted.version} from ${wanted.repository} is ready`);
  if (dryRun) return 0;
  const tarball = built ?? await buildNpm(withDnt);
  if (!publishes) return 0;
  await publishStaged({ ...config, tarball });
  console.log(`release: ${wanted.version} is on npm and JSR`);
  return 0;
}

if (import.meta.main) {
  const wanted = readWanted(parse, Deno.args, USAGE);
  Deno.exit(typeof wanted === "number" ? wanted : await release(wanted));
}
