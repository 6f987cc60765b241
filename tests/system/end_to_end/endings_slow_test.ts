import { assert, assertEquals, assertLess } from "@std/assert";
import { fileURLToPath } from "node:url";
import { LIMITS } from "../../../src/base/limits.ts";
import { LACKS } from "../../../support/harness/system.ts";
import { NPM_IMPORTS } from "../../../support/base/process.ts";
import { skipIf } from "../../tools.ts";
import { STEADY } from "../../../support/harness/members.ts";

const MODULE = new URL("../../../mod.ts", import.meta.url).href;

/** Runs a program whose member leads. Returns its exit code and output. */
async function run(body: string, options = ""): Promise<{ code: number; lines: string[]; stderr: string }> {
  const text = `
    import { Democracy } from ${JSON.stringify(MODULE)};
    const timing = ${JSON.stringify(STEADY)};
    const democracy = new Democracy({ ...timing, source: "127.0.0.1:0", peers: [], broadcast: false, ${options} });
    democracy.on("resigned", ({ reason }) => console.log(reason));
    await democracy.lead(() => {});
    ${body}`;
  const file = await Deno.makeTempFile({ suffix: ".ts" });
  try {
    await Deno.writeTextFile(file, text);
    const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["run", "-A", "--quiet", "--no-check", NPM_IMPORTS, file],
      env: { NO_COLOR: "1" },
    }).output();
    const decoded = new TextDecoder().decode(stdout);
    return { code, lines: decoded.split("\n").slice(0, -1), stderr: new TextDecoder().decode(stderr) };
  } finally {
    await Deno.remove(file);
  }
}

Deno.test("an exception ends the process as usual, and nobody leads in it when the handlers have run", async () => {
  const { code, lines, stderr } = await run(`
    globalThis.addEventListener("error", () => console.log(democracy.isLeader()));
    // Handlers that come later run before the member's own.
    await new Promise((resolve) => setTimeout(resolve, 2500));
    setTimeout(() => { throw new Error("boom"); }, 0);`);
  assertEquals([code, lines], [1, ["true"]]);
  assert(stderr.startsWith("error: Uncaught") && stderr.includes("Error: boom"), stderr);
});

Deno.test("a handled exception does not cost the lead", async () => {
  const { code, lines } = await run(`
    globalThis.addEventListener("error", (event) => event.preventDefault());
    globalThis.addEventListener("unhandledrejection", (event) => event.preventDefault());
    await new Promise((resolve) => setTimeout(resolve, 2500));
    const { token } = democracy;
    setTimeout(() => { throw new Error("boom"); }, 0);
    Promise.reject(new Error("boom"));
    await new Promise((resolve) => setTimeout(resolve, 100));
    console.log(democracy.token === token && democracy.isLeader());
    await democracy.close();`);
  assertEquals([code, lines], [0, ["true", "closed"]]);
});

Deno.test("an exit is not delayed with handOverOnExit: false, or without a successor", async () => {
  for (const options of ["", "handOverOnExit: false"]) {
    const { code, lines } = await run(
      `
      let began = 0;
      globalThis.addEventListener("unload", () => console.log(performance.now() - began));
      await new Promise((resolve) => setTimeout(resolve, 100));
      began = performance.now();
      Deno.exit(7);`,
      options,
    );
    assertEquals(code, 7);
    assertLess(Number(lines.at(-1)), LIMITS.exitWorkerWait, options);
  }
});

Deno.test("an exit gives the shards away without waiting for them to stop", async () => {
  const body = `
    const started = Promise.withResolvers();
    const shards = democracy.spread(["a"], { start: started.resolve, stop: () => new Promise(() => {}) });
    await started.promise;
    globalThis.addEventListener("unload", () => console.log("owns", shards.owned().length));
    Deno.exit(0);`;
  const { lines } = await run(body, 'isolation: "none"');
  assertEquals(lines.at(-1), "owns 0");
});

function serve(file: string, ...flags: string[]): Deno.ChildProcess {
  const server = fileURLToPath(new URL(file, import.meta.url));
  return new Deno.Command(Deno.execPath(), {
    args: ["serve", "-Aq", ...flags, "--host=127.0.0.1", "--port=0", NPM_IMPORTS, server],
    env: { DENO_JOBS: "2" },
    stdout: "piped",
  }).spawn();
}

Deno.test(skipIf(LACKS.signals, "under deno serve --parallel, a signal lets the work of each thread end"), async () => {
  await using child = serve("./parallel_server.ts", "--parallel");
  let output = "";
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    output += text;
    if (text.includes("begins") && /begins.*begins/s.test(output)) child.kill("SIGTERM");
  }
  assert(output.includes("finishes"), output);
});

Deno.test(skipIf(LACKS.signals, "a thread that has missed the signal does not keep the process alive"), async () => {
  await using child = serve("./late_server.ts", "--parallel");
  const limit = setTimeout(() => child.kill("SIGKILL"), 60_000);
  const { code } = await child.output().finally(() => clearTimeout(limit));
  assertEquals(code, 143);
});

Deno.test(skipIf(LACKS.signals, "deno serve answers its open requests after a signal"), async () => {
  await using child = serve("./started_server.ts");
  const { code, stdout } = await child.output();
  assertEquals([code, new TextDecoder().decode(stdout)], [0, "answered\n"]);
});
