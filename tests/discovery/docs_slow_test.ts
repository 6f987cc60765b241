/** Validates the documented files with Docker Compose, systemd and Nomad, without starting a service. */

import { assert, assertEquals } from "@std/assert";
import { parse } from "yaml";
import { capture, type RunResult } from "../../support/base/process.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { toolTest } from "../tools.ts";

/** Saves `text` as `file` in a folder that has only the secret's file, and runs a command there that must succeed. */
async function validate(file: string, text: string, [program = "", ...args]: readonly string[]): Promise<RunResult> {
  const cwd = await Deno.makeTempDir({ prefix: "democracy_example_" });
  try {
    await Deno.writeTextFile(`${cwd}/${file}`, text);
    await Deno.writeTextFile(`${cwd}/secret.env`, "DEMOCRACY_SECRET=shared\n");
    const result = await capture(program, args, { cwd, timeout: 120_000 });
    assert(result.ok, `${program} should accept ${file}: ${result.stdout}${result.stderr}`);
    return result;
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
}

const COMPOSE = { program: "docker-compose", probe: ["--version"], debian: "docker-compose" };

await toolTest(
  COMPOSE,
  "Compose accepts the example, and its services are the peers and share the secret",
  async () => {
    const { stdout } = await validate("compose.yaml", await docBlock("yaml", "# compose"), [
      COMPOSE.program,
      "config",
    ]);
    const { services } = parse(stdout);
    const names = Object.keys(services);
    const peers = names.map((name) => `${name}:12345`).join();
    assertEquals(names.map((name) => services[name].environment.DEMOCRACY_PEERS), [peers, peers, peers]);
    for (const name of names) assertEquals(services[name].environment.DEMOCRACY_SECRET, "shared");
  },
);

const SYSTEMD = { program: "systemd-analyze", probe: ["--version"], debian: "systemd" };

await toolTest(SYSTEMD, "systemd accepts the example without a warning", async () => {
  // systemd requires the executable to exist.
  const unit = (await docBlock("ini", "# /etc/systemd")).replace(/(?<=^ExecStart=)\S+/mu, "/bin/sh");
  const { stderr } = await validate("scheduler.service", unit, [SYSTEMD.program, "verify", "./scheduler.service"]);
  assert(!stderr.includes("scheduler.service"), `systemd should understand every line: ${stderr}`);
});

await toolTest({ program: "nomad", probe: ["version"] }, "Nomad accepts the example", async () => {
  // No agent listens on this port, so Nomad validates the job locally.
  const command = ["nomad", "job", "validate", "-address=http://127.0.0.1:1", "scheduler.nomad.hcl"];
  await validate("scheduler.nomad.hcl", await docBlock("hcl", "# scheduler"), command);
});
