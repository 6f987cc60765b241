import { assertEquals, assertStringIncludes } from "@std/assert";
import { Command, runCli } from "../../support/harness/command.ts";
import { until } from "../../support/harness/waiting.ts";
import { readCheck } from "../../src/cli/check/health_check.ts";
import { LACKS } from "../../support/harness/system.ts";
import { skipIf } from "../tools.ts";

const MAX_WAIT = 60_000;
const ALONE = ["--source=127.0.0.1:0", "--peers=", "--interval=50ms", "--timeout=2m", "--quarantine=until-idle"];
const OFTEN = ["--check-interval=20ms", "--check-timeout=1m"];

function serve(answer: (request: Request) => Response | Promise<Response>) {
  return Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, answer);
}

async function inFolder(body: (folder: string) => Promise<void>): Promise<void> {
  const folder = await Deno.makeTempDir({ prefix: "democracy_" });
  await body(folder).finally(() => Deno.remove(folder, { recursive: true }));
}

Deno.test("a command that is cut short ends with its children", async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const child = `s = net.connect(${listener.addr.port}, '127.0.0.1'); setTimeout(() => s.end('survived'), 30000)`;
  const check = `node -e "${child}" && exit 0`;
  const stop = new AbortController();
  const result = readCheck({ check, checkTimeout: MAX_WAIT }, Deno.env.toObject())!.run(stop.signal);
  using connection = await listener.accept();
  stop.abort();
  await result;
  // Windows resets the connections of a killed process.
  assertEquals(await connection.read(new Uint8Array(1)).catch(() => null), null, "the child has survived");
});

Deno.test(
  skipIf(LACKS.processGroups, "exec starts its command when the check passes, and lets it clean up when it fails"),
  () =>
    inFolder(async (folder) => {
      const script = 'trap "sleep 0.1; echo cleaned; exit" TERM; echo on; for i in $(seq 2400); do sleep 0.05; done';
      const flags = [...ALONE, ...OFTEN, "--once", `--check=test -e ${folder}/ok`];
      const command = new Command(["exec", ...flags, "--", "sh", "-c", script]);
      try {
        await until("the check fails", () => command.stderr.includes("The check fails (exit code 1)"), MAX_WAIT);
        await Deno.writeTextFile(`${folder}/ok`, "");
        await until("the command runs", () => command.stdout === "on\n", MAX_WAIT);
        await Deno.remove(`${folder}/ok`);
        assertEquals([(await command.ended).code, command.stdout], [75, "on\ncleaned\n"], command.stderr);
      } finally {
        await command.kill();
      }
    }),
);

Deno.test("the sidecar leads while its URL passes, and uncordon says so", async (t) => {
  let status = 200;
  await using server = serve(() => new Response("", { status }));
  const check = `--check=http://127.0.0.1:${server.addr.port}/`;
  const token = "--resign-token=sesame";
  const command = new Command(["sidecar", ...ALONE, ...OFTEN, "--http=127.0.0.1:0", check, token]);
  const served = (): string | undefined => /serving (\S+)\n/u.exec(command.stderr)?.[1];
  try {
    await until("the sidecar leads", () => command.stdout.includes('"elected"'), MAX_WAIT);
    status = 500;
    await until("the sidecar resigns", () => command.stdout.includes('"resigned"'), MAX_WAIT);
    await until("the sidecar serves", () => served() !== undefined, MAX_WAIT);
    const { code, stdout, stderr } = await runCli(["uncordon", served()!, token]);
    assertEquals(code, 0, stderr);
    assertStringIncludes(stdout, "is uncordoned, but does not lead until its check passes");
    await until("it says why", () => command.stderr.includes("The check fails (status 500)"), MAX_WAIT);
    await t.step({
      ...skipIf(LACKS.signals, "SIGINT ends it with 0"),
      async fn() {
        command.signal("SIGINT");
        assertEquals((await command.ended).code, 0, command.stderr);
      },
    });
  } finally {
    await command.kill();
  }
});
