/** What the help and the errors of the command line say, and what they must not say. */

import process from "node:process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { commandLineOf, withoutQuotedSecrets } from "../../src/cli/errors/passwords.ts";
import { run } from "../../src/cli/program.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { ROOT } from "../../support/base/process.ts";

/** Runs the command line in this process. Use it only for arguments that start no member. */
async function outputOf(args, environment = {}) {
  let text = "";
  const writes = [process.stdout.write, process.stderr.write];
  process.stdout.write = process.stderr.write = (chunk) => Boolean(text += chunk);
  try {
    const code = await run(args, environment);
    return { code, text };
  } finally {
    [process.stdout.write, process.stderr.write] = writes;
  }
}

Deno.test("no text in src advises a command that would fetch this package, whose name is unpublished", () => {
  const fetches =
    /\b(?:npx|bunx|dlx|npm (?:exec|install|i)|add)(?: -p \S+| -y| -g| --global)* (?:-p )?(?:@polis\/)?democracy\b|(?:jsr|npm):@polis/u;
  const files = readdirSync(`${ROOT}/src`, { recursive: true }).filter((path) => path.endsWith(".ts"));
  assertEquals(files.filter((path) => fetches.test(readFileSync(`${ROOT}/src/${path}`, "utf8"))), []);
});

Deno.test("a long help has every flag under a heading, and that of exec begins with --job", async () => {
  for (const command of ["join", "sidecar", "exec", "manifests"]) {
    const { text } = await outputOf([command, "--help"]);
    const general = text.split("\n\n").find((part) => part.startsWith("Options:"));
    assertEquals(general.match(/(?<=^ {2}(?:-h, )?)--[\w-]+/gmu), ["--config", "--help"], command);
  }
  const { text } = await outputOf(["exec", "--help"]);
  assertEquals(text.match(/(?<=^ {2})--[\w-]+/gmu).slice(0, 3), ["--config", "--job", "--schedule"]);
});

Deno.test("a mistyped or misplaced secret is refused without its value", async () => {
  using folder = temporaryFolder();
  let files = 0;
  const config = (text) => {
    const path = `${folder.cwd}/${files++}.yaml`;
    writeFileSync(path, text);
    return ["join", "--config", path];
  };
  const long = "HUSH".repeat(4);
  const cases = [
    [["join", "--secrte=HUSH"], "unknown option '--secrte=***'\n(Did you mean --secret?)"],
    [["exec", "--password=HUSH'HUSH", "--", "true"], "'--password=***'"],
    [["--secret=HUSH", "join"], "'--secret=***'"],
    [["join", "--secret HUSH"], "'--secret ***'"],
    [["join", "--secret:HUSH"], "'--secret:***'"],
    [["join", `--secret${long}`], "'--secret***'"],
    [["join", `--secret-${long}`], "'--secret***'"],
    // A secret in Base64 can end with the sign that otherwise comes before a value.
    [["join", `--secret${long}==`], "'--secret***'"],
    [["join", `-s${long}`], "'-s***'"],
    [["join", "--timeout", `--secret${long}`], 'got "--secret***"'],
    [["join", "--timeout", `--secret ${long}`], 'got "--secret ***"'],
    [["join", `--secrets=${long}`], "'--secrets=***'"],
    [["join", `--secretFile=${long}`], "'--secretFile=***'\n(Did you mean --secret-file?)"],
    [["join", `--secret-file:/run/${long}`], "'--secret-file:***'"],
    [["join", `-source:${long}`], "'-source:***'"],
    [["join", "-stallTimeout", "HUSH"], "'-stallTimeout'"],
    [["DEMOCRACY_SECRET:HUSH", "join"], "unknown command 'DEMOCRACY_SECRET:***'"],
    [["status", "resign-token:HUSH"], 'got "resign-token:***"'],
    [config("timeout:\n  resignToken:HUSH"), 'got "resignToken:***"'],
    [["DEMOCRACY_SECRET=HUSH", "join"], "unknown command 'DEMOCRACY_SECRET=***'"],
    [["jobs", "secret=HUSH"], "'secret=***'"],
    [["join", "--format", "--secret=HUSH"], "'--secret=***'"],
    [["join", "--timeout", "--secrte=HUSH"], 'got "--secrte=***"'],
    [["join", "--timeout", "--secret:HUSH"], 'got "--secret:***"'],
    [config("timeout:\n  secret:HUSH"), 'got "secret:***"'],
    [["join", "--id", "--secret=HUSH"], "--id has no value"],
    [["status", "resign-token=HUSH"], 'got "resign-token=***"'],
    [["join"], "did you mean DEMOCRACY_SECRET?", { DEMOCRACY_SECRTE: "HUSH" }],
    [["join"], 'got "1s DEMOCRACY_SECRET=***"', { DEMOCRACY_TIMEOUT: '1s DEMOCRACY_SECRET="HUSH HUSH"' }],
    [config("secrte: HUSH"), 'did you mean "secret"?'],
    [config("{secrte:HUSH}"), "entry 1 is not a setting"],
    [config("timeout: 1s\n  secrte:HUSH"), 'got "1s secrte:***"'],
    [config(`timeout: |\n  1s\n  secrte: ${"HUSH".repeat(40)}`), 'secrte:***"'],
  ];
  for (const [args, expected, environment] of cases) {
    const { code, text } = await outputOf(args, environment);
    assertStringIncludes(text, expected);
    assert(!text.includes("HUSH"), text);
    assertEquals(code, 2, text);
  }
});

Deno.test("the masks leave other values, and the rest of a message, as they are", () => {
  assertEquals(commandLineOf(["secrte=HUSH", "--", "app", "--mode=fast"]), "secrte=*** -- app --mode=fast");
  const plain = 'Cannot read the secret: "source: 10.0.0.7:12345" is no "secret": try "a=b"';
  const names = 'The jobs "secret:rotate" and "vault:secret:rotate" at "https://my.secret:8200/x"';
  for (
    const text of [plain, names, 'The job "secrets:rotate" at "redis://secrets:6379"', 'Running "db --socket=/run/db"']
  ) {
    assertEquals(withoutQuotedSecrets(text), text);
  }
  assertEquals(withoutQuotedSecrets('got "secret=x"; try "1s"'), 'got "secret=***"; try "1s"');
});

Deno.test("in Deno, a missing kubernetes-models is reported with Deno's command", async () => {
  // The import map leads the package to a folder that does not exist.
  const { imports } = JSON.parse(readFileSync(`${ROOT}/deno.json`, "utf8"));
  const map = { imports: { ...imports, "kubernetes-models/": import.meta.resolve("./no_such/kubernetes-models/") } };
  const flags = [
    "--no-config",
    "--no-lock",
    `--import-map=data:application/json,${encodeURIComponent(JSON.stringify(map))}`,
  ];
  const args = [
    "run",
    "--quiet",
    "-A",
    ...flags,
    `${ROOT}/src/cli/mod.ts`,
    "manifests",
    "--name",
    "app",
    "--image",
    "app:1",
    "--secret-name=s",
  ];
  const { code, stderr } = await new Deno.Command(Deno.execPath(), { args }).output();
  const text = new TextDecoder().decode(stderr);
  assertEquals([code, text.includes("npm install")], [2, false], text);
  assertStringIncludes(text, "deno add npm:kubernetes-models@5");
});
