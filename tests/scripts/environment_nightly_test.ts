/** Runs the README's tasks with variables that developers and CI runners have. Every address is a closed port. */

import { assert } from "@std/assert";
import { capture } from "../../support/base/process.ts";
import { temporaryFolder } from "../repository_copy.ts";

const VARIABLES = {
  TZ: "Europe/Berlin",
  LANG: "de_DE.UTF-8",
  LC_ALL: "de_DE.UTF-8",
  FORCE_COLOR: "1",
  DEBUG: "*",
  NODE_ENV: "production",
  PORT: "3000",
  DATABASE_URL: "postgres://127.0.0.1:9/app",
  PGSSLMODE: "require",
  AWS_REGION: "eu-central-1",
  KUBERNETES_SERVICE_HOST: "127.0.0.1",
  KUBERNETES_SERVICE_PORT: "9",
  DEMOCRACY_SECRET: "the secret of another project",
  DEMOCRACY_SCENES: "all",
  HTTP_PROXY: "http://127.0.0.1:9",
};

for (const task of ["demo", "test"]) {
  Deno.test(`deno task ${task} passes in a developer's environment`, async () => {
    using folder = temporaryFolder();
    // On macOS, the temporary folder has a long path that leads through a link.
    const [real, TMPDIR] = [`${folder.cwd}/a-long-folder-name`, `${folder.cwd}/T`];
    await Deno.mkdir(real);
    await Deno.symlink(real, TMPDIR);
    const { ok, stdout, stderr } = await capture(Deno.execPath(), ["task", task], { env: { ...VARIABLES, TMPDIR } });
    assert(ok, `${stdout.slice(-4000)}${stderr}`);
  });
}
