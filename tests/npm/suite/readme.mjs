// Runs the first program of the packaged README in three processes.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { until } from "./support.mjs";

const README = new URL("./node_modules/@polis/democracy/README.md", import.meta.url);

class Program {
  stdout = "";
  stderr = "";

  constructor(file, HOME) {
    this.child = spawn(process.execPath, [file], { env: { ...process.env, HOME }, stdio: ["ignore", "pipe", "pipe"] });
    this.child.stdout.on("data", (chunk) => this.stdout += chunk);
    this.child.stderr.on("data", (chunk) => this.stderr += chunk);
    this.ended = once(this.child, "close");
  }

  /** The fencing token of each unit of work done so far. */
  get tokens() {
    return [...this.stdout.matchAll(/^I lead, and send an invoice under token (\d+)$/gm)].map(([, token]) =>
      Number(token)
    );
  }

  async kill() {
    this.child.kill("SIGKILL");
    await this.ended;
  }
}

it("the README's first program: one of three works, and another after it", async () => {
  const home = await mkdtemp(`${tmpdir()}/democracy-`);
  const programs = [];
  try {
    const file = fileURLToPath(new URL("./invoices.mjs", import.meta.url));
    await writeFile(file, /^```ts ignore\n(.*?)^```$/msu.exec(await readFile(README, "utf8"))[1]);
    while (programs.length < 3) programs.push(new Program(file, home));
    // A leader that dies before the others have become voters leaves a wait, with a warning.
    await until(() => programs.every(({ stdout }) => stdout.startsWith("I am here")), "all to start");
    const enough = Math.max(...programs.map(({ tokens }) => tokens.length)) + 5;
    const first = await until(() => programs.find(({ tokens }) => tokens.length >= enough), "one of the three to work");
    const token = first.tokens.at(-1);
    const rest = programs.filter((program) => program !== first);
    for (const { tokens } of rest) assert.ok(!tokens.includes(token), `two worked under ${token}`);
    await first.kill();
    const before = Math.max(...programs.flatMap(({ tokens }) => tokens));
    await until(() => rest.find(({ tokens }) => tokens.filter((each) => each > before).length >= 2), "another to work");
    // On a busy machine a member may respond late and log a warning about it. The tests may run in a container.
    for (const { stderr } of rest) {
      assert.equal(stderr.replaceAll(/^democracy: (Peers reported|local\(\) runs in a container).*\n/gm, ""), "");
    }
  } finally {
    await Promise.all(programs.map((program) => program.kill()));
    await rm(home, { recursive: true });
  }
});
