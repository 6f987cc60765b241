// Runs programs of the packaged README and of docs/setups/local.md, each in three processes.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { it } from "node:test";
import { fileURLToPath } from "node:url";
import { freeAddresses, until } from "./support.mjs";

/** Saves a packaged page's code block with this `heading` under that name, and returns the file's path. */
async function saveProgram(page, heading, name, change = (text) => text) {
  const text = await readFile(new URL(`./node_modules/@polis/democracy/${page}`, import.meta.url), "utf8");
  const file = fileURLToPath(new URL(name, import.meta.url));
  await writeFile(file, change(text.split(/^```.*\n/mu).find((block) => block.startsWith(heading))));
  return file;
}

class Program {
  stdout = "";
  stderr = "";

  constructor(args, env) {
    this.child = spawn(process.execPath, args, { env: { ...process.env, ...env }, stdio: ["ignore", "pipe", "pipe"] });
    this.child.stdout.on("data", (chunk) => this.stdout += chunk);
    this.child.stderr.on("data", (chunk) => this.stderr += chunk);
    this.ended = once(this.child, "close");
  }

  /** The fencing token of each line in which the program has said that it leads. */
  get tokens() {
    return [...this.stdout.matchAll(/^I lead, .* token (\d+)$/gm)].map(([, token]) => Number(token));
  }

  async kill() {
    this.child.kill("SIGKILL");
    await this.ended;
  }
}

it("the README's member.mjs: one of three leads, and another after it", async () => {
  const addresses = await freeAddresses(3);
  const withAddresses = (text) => text.replace(/(?<=peers: )\[.*\]/u, JSON.stringify(addresses));
  const file = await saveProgram("README.md", "// member.mjs", "readme_member.mjs", withAddresses);
  const programs = addresses.map((address) => new Program([file, address]));
  try {
    await until(() => programs.every(({ stdout }) => stdout.match(/ is here$/gm)?.length >= 2), "all to meet");
    const latest = () => Math.max(0, ...programs.flatMap(({ tokens }) => tokens));
    const first = await until(() => programs.find(({ tokens }) => tokens.includes(latest())), "one to lead");
    await first.kill();
    const gone = `${addresses[programs.indexOf(first)]} is gone`;
    const succeeds = ({ stdout, tokens }) => stdout.includes(gone) && tokens.at(-1) > first.tokens.at(-1);
    await until(() => programs.find(succeeds), "another to lead");
  } finally {
    await Promise.all(programs.map((program) => program.kill()));
  }
});

it("the program of local.md: one of three works, and another after it", async () => {
  const home = await mkdtemp(`${tmpdir()}/democracy-`);
  const programs = [];
  try {
    const file = await saveProgram("docs/setups/local.md", "import ", "invoices.mjs");
    while (programs.length < 3) programs.push(new Program([file], { HOME: home }));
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
