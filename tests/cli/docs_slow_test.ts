/** Runs the documented `democracy` commands. Their three machines become one member on loopback. */

import { assertEquals, assertMatch } from "@std/assert";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { Command, runCli } from "../../support/harness/command.ts";
import { until } from "../../support/harness/waiting.ts";
import { commandsLike } from "../../support/harness/doc_pages.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";

/** A lease that outlasts a busy machine, without the wait of a cold start. */
const PATIENT = { DEMOCRACY_TIMEOUT: "30s", DEMOCRACY_QUARANTINE: "until-idle" };

/** The arguments of each documented command that matches. A file of secrets that it names is written to `folder`. */
async function documented(pattern: RegExp, folder?: string): Promise<string[][]> {
  const [address] = await freeAddresses(1);
  const secretFile = `${folder}/secret.txt`;
  if (folder !== undefined) await Deno.writeTextFile(secretFile, crypto.randomUUID(), { mode: 0o600 });
  const commands = await commandsLike(pattern);
  return commands.map((command) =>
    command.replace(/--peers \S+/u, `--peers ${address}`).split(" ").slice(1)
      .map((word) => word === "secret.txt" ? secretFile : word)
  );
}

Deno.test("the documented manifests commands print a workload", async () => {
  for (const args of await documented(/^democracy manifests (?!.*--output)/u)) {
    const { code, stdout, stderr } = await runCli(args);
    assertEquals(code, 0, `"${args.join(" ")}" should succeed: ${stderr}`);
    assertMatch(stdout, /^kind: (StatefulSet|Deployment)$/mu);
  }
});

Deno.test(
  skipIf(LACKS.processGroups, "the documented exec command runs its program with a token"),
  async () => {
    using folder = temporaryFolder();
    const [args = []] = await documented(
      /^democracy exec --peers \S+ --secret-file \S+ -- node scheduler\.js$/u,
      folder.cwd,
    );
    const { code, stdout, stderr } = await runCli([...args.slice(0, -2), "printenv", "DEMOCRACY_TOKEN"], PATIENT);
    assertEquals(code, 0, `exec should exit with its program: ${stderr}`);
    assertMatch(stdout, /^\d+$/mu);
  },
);

Deno.test("the documented status command reports the documented sidecar's lead", async () => {
  using folder = temporaryFolder();
  const [args = []] = await documented(/^democracy sidecar --peers \S+ --secret-file \S+$/u, folder.cwd);
  const [status = []] = await documented(/^democracy status$/u);
  const sidecar = new Command(args, { ...PATIENT, DEMOCRACY_HTTP: "127.0.0.1:0", DEMOCRACY_ID: "documented" });
  try {
    const http = () => /http:\/\/(127\.0\.0\.1:\d+)\D/u.exec(sidecar.stdout + sidecar.stderr)?.[1] ?? "";
    await until("the sidecar serves and leads", () => http() !== "" && sidecar.stdout.includes('"elected"'), 60_000);
    const { code, stdout, stderr } = await runCli(status, { DEMOCRACY_HTTP: http() });
    assertEquals(code, 0, `status should find a leader: ${stderr}`);
    assertMatch(stdout, /documented/u);
  } finally {
    await sidecar.kill();
    await sidecar.ended;
  }
});
