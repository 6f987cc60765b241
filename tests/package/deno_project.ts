/**
 * A Deno project that has `npm:` imports and a lock file before the package is installed.
 *
 * @module
 */

import { assert, assertStringIncludes } from "@std/assert";
import { existsSync, mkdirSync } from "node:fs";
import config from "../../deno.json" with { type: "json" };
import { capture } from "../../support/base/process.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { repositoryCopy, temporaryFolder } from "../repository_copy.ts";
import { Child } from "../../support/harness/child.ts";
import { until } from "../../support/harness/waiting.ts";
import { CLONE, run } from "./installs.ts";
import { TARBALL } from "./npm/project.ts";

const { denoDir } = JSON.parse((await capture(Deno.execPath(), ["info", "--json"])).stdout);

export class DenoProject implements Disposable {
  readonly #folders = new DisposableStack();
  readonly cwd = this.#folders.use(temporaryFolder()).cwd;
  readonly #clone = this.#folders.use(repositoryCopy()).cwd;
  readonly #home = this.#folders.use(temporaryFolder()).cwd;
  readonly #env = { DENO_DIR: denoDir };

  /** Writes the project's own files and the README's server, and installs the project's own packages. */
  async create({ hasManifest = false, settings = {} } = {}): Promise<void> {
    const { minimumDependencyAge } = config;
    this.write("deno.json", JSON.stringify({ imports: { ms: "npm:ms@2" }, minimumDependencyAge }));
    this.configure(JSON.stringify(settings));
    if (hasManifest) this.write("package.json", '{ "type": "module", "dependencies": { "dayjs": "1" } }');
    this.write("own.ts", `import "ms";\n${hasManifest ? 'import "dayjs";\n' : ""}`);
    this.write("server.ts", (await docBlock("ts", "// server.ts")).replace("{ port: 0", '$&, hostname: "127.0.0.1"'));
    await this.deno("install");
    assert(existsSync(`${this.cwd}/deno.lock`));
  }

  write(name: string, text: string): void {
    Deno.writeTextFileSync(`${this.cwd}/${name}`, text);
  }

  /** Adds the entries of a JSON text to `deno.json`. */
  configure(text: string): void {
    const before = JSON.parse(Deno.readTextFileSync(`${this.cwd}/deno.json`));
    const added = JSON.parse(text.replace(CLONE, this.#clone));
    this.write("deno.json", JSON.stringify({ ...before, ...added, imports: { ...before.imports, ...added.imports } }));
  }

  /** Unpacks and links the tarball as the manual says. */
  async linkTarball(): Promise<void> {
    mkdirSync(`${this.#clone}/npm`);
    await Deno.copyFile(TARBALL, `${this.#clone}/npm/package.tgz`);
    await run((await docBlock("sh", "mkdir polis-democracy")).replace(CLONE, this.#clone), this);
    this.configure(await docBlock("json", '{\n  "imports": { "@polis/democracy": "npm:'));
    await this.deno("install");
  }

  /** Runs Deno, which must succeed, and returns its output. */
  async deno(line: string): Promise<string> {
    const options = { cwd: this.cwd, env: this.#env, timeout: 280_000 };
    const { ok, stdout, stderr } = await capture(Deno.execPath(), line.replace(CLONE, this.#clone).split(" "), options);
    assert(ok, `"deno ${line}" should succeed: ${stdout}${stderr.slice(-2000)}`);
    return stdout;
  }

  /** Runs a program of the README until it has a leader. */
  async assertElects(line: string): Promise<void> {
    // With a home of its own, `local()` joins none of the user's clusters.
    const env = { ...this.#env, HOME: this.#home };
    if (existsSync(`${Deno.env.get("HOME")}/.npmrc`)) {
      await Deno.copyFile(`${Deno.env.get("HOME")}/.npmrc`, `${this.#home}/.npmrc`);
    }
    await using child = new Child([Deno.execPath(), ...line.split(" ")], { cwd: this.cwd, env });
    const hasLeader = () => /^(The leader is (?!nobody)|I work)/mu.test(child.stdout);
    await until("there is a leader", () => hasLeader() || child.isOver, 120_000);
    assert(hasLeader(), child.stderr);
  }

  /** The project's own imports and the README's server must work before and after `deno install`. */
  async assertWorks(): Promise<void> {
    for (const install of ["install", "install --frozen"]) {
      await this.deno("check own.ts server.ts");
      await this.deno("run -A own.ts");
      await this.assertElects("run -A server.ts");
      await this.deno(install);
    }
  }

  /** Only a driver that has loaded can find that the port is closed. */
  async assertLoadsDriver(): Promise<void> {
    this.write(
      "driver.mjs",
      `import { postgres } from "@polis/democracy/witness";
      await postgres("postgres://app@127.0.0.1:9/app").read("key", new AbortController().signal).catch(console.log);`,
    );
    assertStringIncludes(await this.deno("run -A driver.mjs"), "ECONNREFUSED");
  }

  [Symbol.dispose](): void {
    this.#folders.dispose();
  }
}
