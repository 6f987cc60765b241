import { assert, assertEquals, assertGreater, assertMatch } from "@std/assert";
import { fileURLToPath } from "node:url";
import { docBlock, firstSteps } from "../doc_pages.ts";
import { readExample } from "../examples.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { freeAddresses } from "../support/harness/addresses.ts";
import { until } from "../support/harness/waiting.ts";
import { Child } from "../support/harness/child.ts";

const IMPORT_MAP = fileURLToPath(new URL("../npm_only.import_map.json", import.meta.url));
/** The programs get another home directory, but keep Deno's cache. */
const { denoDir: DENO_DIR } = JSON.parse(
  new TextDecoder().decode(new Deno.Command(Deno.execPath(), { args: ["info", "--json"] }).outputSync().stdout),
);

/**
 * Runs a documented program in a separate process, with the documented permissions for local sources.
 */
class Program extends Child {
  constructor(file: string, address: string, home?: string) {
    const permissions = home === undefined ? ["--no-prompt", "--allow-net", "--allow-read"] : ["-A"];
    const args = ["run", ...permissions, "--quiet", "--no-check", "--import-map", IMPORT_MAP, file, address];
    super([Deno.execPath(), ...args], { env: { NO_COLOR: "1", ...home && { HOME: home, DENO_DIR } } });
  }

  /** The fencing token of each unit of work done so far. */
  get tokens(): number[] {
    return Array.from(
      this.stdout.matchAll(/^I lead, and send an invoice under token (\d+)$/gm),
      ([, token]) => Number(token),
    );
  }
}

const FIRST_PROGRAM = readExample("first-leader/invoices.mjs");

async function withPrograms(
  test: (programs: Program[], addresses: string[], folder: string) => Promise<void>,
): Promise<void> {
  const addresses = await freeAddresses(3);
  const folder = await Deno.makeTempDir({ prefix: "democracy_readme_" });
  const programs: Program[] = [];
  try {
    const { program, args } = await firstSteps(addresses);
    await Deno.writeTextFile(`${folder}/voter.mjs`, program);
    for (const address of args) programs.push(new Program(`${folder}/voter.mjs`, address));
    await test(programs, addresses, folder);
  } finally {
    await Promise.all(programs.map((program) => program.kill()));
    await Deno.remove(folder, { recursive: true });
  }
}

Deno.test("the README's first program runs as written: the first of three works, and then each of the others", async () => {
  using folder = temporaryFolder();
  const file = `${folder.cwd}/invoices.mjs`;
  await Deno.writeTextFile(file, FIRST_PROGRAM);
  const programs = [new Program(file, "", folder.cwd)];
  try {
    await until("the first works alone", () => programs[0]!.tokens.length > 0, 60_000);
    programs.push(new Program(file, "", folder.cwd), new Program(file, "", folder.cwd));
    await until("all have started", () => programs.every(({ stdout }) => stdout.startsWith("I am here")), 60_000);
    let token = 0;
    for (const rest = new Set(programs); rest.size > 0;) {
      const working = (): Program | undefined => [...rest].find(({ tokens }) => tokens.at(-1)! > token);
      await until(`one of ${rest.size} works`, () => working() !== undefined, 60_000);
      const leader = working()!;
      await leader.kill();
      rest.delete(leader);
      token = leader.tokens.at(-1)!;
      assertEquals(programs.filter(({ tokens }) => tokens.includes(token)), [leader]);
    }
  } finally {
    await Promise.all(programs.map((program) => program.kill()));
  }
});

Deno.test("the README's listener hears of the election and of the resignation, and lets the process end", async () => {
  using folder = temporaryFolder();
  const file = `${folder.cwd}/events.mjs`;
  await Deno.writeTextFile(file, await docBlock("js", "new BroadcastChannel(") + FIRST_PROGRAM);
  const program = new Program(file, "", folder.cwd);
  try {
    await until(
      "it leads",
      () => /was elected/u.test(program.stdout) && /leader is \S*\d/u.test(program.stdout),
      60_000,
    );
    program.signal("SIGINT");
    await program.over;
    assertMatch(program.stdout, /^This process resigned: \w+$/mu);
  } finally {
    await program.kill();
  }
});

Deno.test("the README's jobs run as written: one of two migrates, and each report is made once", async () => {
  using folder = temporaryFolder();
  const [head] = FIRST_PROGRAM.split("// Runs each time");
  const file = `${folder.cwd}/jobs.mjs`;
  await Deno.writeTextFile(file, head + await docBlock("js", "import { runOnce, schedule }"));
  const programs = [new Program(file, "", folder.cwd), new Program(file, "", folder.cwd)];
  const said = (start: string): string[] =>
    programs.flatMap(({ stdout }) => stdout.split("\n")).filter((line) => line.startsWith(start));
  try {
    await until("two reports", () => said("I am here").length === 2 && said("I report").length >= 2, 60_000);
    assertEquals([said("I migrate").length, new Set(said("I report")).size], [1, said("I report").length]);
  } finally {
    await Promise.all(programs.map((program) => program.kill()));
  }
});

Deno.test("the README's jobs print no error if SIGTERM comes while another process migrates", async () => {
  using folder = temporaryFolder();
  const [head] = FIRST_PROGRAM.split("// Runs each time");
  const file = `${folder.cwd}/jobs.mjs`;
  const jobs = await docBlock("js", "import { runOnce, schedule }");
  await Deno.writeTextFile(file, head + jobs.replace('wait for me")', "$& ?? sleep(600_000)"));
  const programs = [new Program(file, "", folder.cwd)];
  try {
    await until("the first migrates", () => programs[0]!.stdout.includes("I migrate"), 60_000);
    const waiting = new Program(file, "", folder.cwd);
    programs.push(waiting);
    await until("the second has started", () => waiting.stdout.includes("I am here"), 60_000);
    waiting.signal("SIGTERM");
    await waiting.over;
    assertEquals(waiting.stderr.match(/^error: .*/gmu), null);
    assertEquals(waiting.stdout.match(/^I (migrate|report)/gmu), null, "it should not go on without the migration");
  } finally {
    await Promise.all(programs.map((program) => program.kill()));
  }
});

Deno.test("the program for three voters runs as written: one of three works, then another", async () => {
  await withPrograms(async (programs, addresses) => {
    const working = (others: readonly Program[]): Program[] => others.filter(({ tokens }) => tokens.length >= 2);
    await until("one of the three has sent two invoices", () => working(programs).length > 0, 60_000);
    const [first] = working(programs);
    assert(first !== undefined);
    const rest = programs.filter((program) => program !== first);
    const told = programs.map(({ stdout, stderr }, index) => `${index}: ${stdout}${stderr}`).join("\n");
    // Leadership may have moved if a member started late. Only check that no two members work under the same token.
    const [token = 0] = first.tokens.slice(-1);
    for (const program of rest) {
      assertEquals(program.tokens.includes(token), false, `two worked under ${token}:\n${told}`);
    }
    await first.kill();
    const before = Math.max(...programs.flatMap(({ tokens }) => tokens));
    await until(
      `another sends invoices, after\n${told}`,
      () => rest.some(({ tokens }) => tokens.filter((each) => each > before).length >= 2),
      60_000,
    );
    for (const [index, { stdout }] of programs.entries()) {
      assertEquals(
        stdout.split("\n", 1),
        [`I am here, at ${addresses[index]}`],
        "each process should print its address first",
      );
    }
    for (const { tokens, stderr } of rest) {
      assertEquals(tokens, [...tokens].sort((a, b) => a - b), "tokens grow");
      assertEquals(stderr, "", "a healthy program should print no warning");
    }
    assertGreater(Math.max(...rest.flatMap(({ tokens }) => tokens)), token);
    const next = rest.find(({ tokens }) => tokens.some((each) => each > before));
    await next?.kill();
    const [last] = rest.filter((program) => program !== next);
    await until("the last one says why it does nothing", () => last?.stderr !== "", 60_000);
    assertMatch(
      last?.stderr ?? "",
      /^democracy: This member has no quorum: 1 of 3 voters answers, 2 are needed; silent: 127/m,
    );
  });
});

Deno.test("the program for three voters exits with an error if its address is in use", async () => {
  await withPrograms(async (programs, addresses, folder) => {
    await until("one of the three works", () => programs.some(({ tokens }) => tokens.length > 0), 60_000);
    const second = new Program(`${folder}/voter.mjs`, addresses[0] ?? "");
    const { code } = await second.over;
    assertEquals([code, second.stdout], [1, ""], second.stderr);
    assertEquals(second.stderr.match(/^democracy: .*/gm), null, "only the runtime should print the error");
    assertMatch(second.stderr, /^error: .*AddressInUseError/m);
  });
});

Deno.test("the three machines in the module's docstring do their work", async () => {
  const module = await Deno.readTextFile(new URL("../../mod.ts", import.meta.url));
  const [, example = ""] = /```ts ignore\n(.*?)```/su.exec(module.replaceAll(/^ \* ?/gmu, "")) ?? [];
  const addresses = await freeAddresses(3);
  const local = example.replace(/source: ".*"/u, "source: Deno.args[0]").replace(
    /peers: \[.*\]/u,
    `peers: ${JSON.stringify(addresses)}`,
  );
  assert(!local.includes("10.0."), `every address should have moved to loopback: ${local}`);
  const work = `function doWhatOnlyOneMayDo(token) {
    console.log("token", token);
    return new Promise((resolve) => setTimeout(resolve, 100));
  }`;
  using folder = temporaryFolder();
  await Deno.writeTextFile(`${folder.cwd}/main.ts`, local + work);
  const programs = addresses.map((address) => new Program(`${folder.cwd}/main.ts`, address));
  try {
    await until("one of the three works", () => programs.some(({ stdout }) => /^token \d+$/mu.test(stdout)), 60_000);
  } finally {
    await Promise.all(programs.map((program) => program.kill()));
  }
});
