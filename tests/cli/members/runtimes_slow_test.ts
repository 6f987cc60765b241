/** The packed `democracy members` in each runtime and IP family, with the manual's commands. */

import { assertEquals, assertMatch } from "@std/assert";
import { Democracy } from "../../../mod.ts";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../support/base/runtimes.ts";
import { local } from "../../../src/witness/local.ts";
import { commandsLike } from "../../../support/harness/doc_pages.ts";
import { installByDeno } from "../../package/npm/project.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { freeAddresses } from "../../../support/harness/addresses.ts";
import { Child } from "../../../support/harness/child.ts";
import { HAS_IPV6 } from "../../../support/harness/loopbacks.ts";
import { agreed, EAGER, quiet } from "../../../support/harness/members.ts";
import { until } from "../../../support/harness/waiting.ts";
import { skipIf } from "../../tools.ts";

const RUNTIMES = {
  Node: ["node"],
  Deno: [Deno.execPath(), "run", "--quiet", "-A"],
  Bun: [(await fetchRuntime("Bun", "1", OUTPUT)).program],
};

const argumentsOf = async (pattern) => (await commandsLike(pattern))[0].split(" ").slice(1);

Deno.test("the documented questions", async (t) => {
  using folder = temporaryFolder();
  const { cwd } = folder;
  await installByDeno(cwd);

  const inEachRuntime = async (options, args, env) => {
    await using stack = new AsyncDisposableStack();
    const members = options.map((own, index) =>
      stack.use(new Democracy({ ...EAGER, id: `m${index}`, logger: quiet, broadcast: false, ...own }))
    );
    const named = members[0].election("invoices");
    const { id, source } = await agreed(members);
    await until("the named election has a leader", () => named.isLeader());
    for (const [name, runtime] of Object.entries(RUNTIMES)) {
      const program = Deno.realPathSync(`${cwd}/node_modules/.bin/democracy`);
      const child = new Child([...runtime, program, ...args, "--wait", "30s"], { cwd, env, stdin: "null" });
      assertEquals([(await child.overWithin(60_000)).code, child.stderr], [0, ""], name);
      const lines = child.stdout.split("\n");
      assertEquals(lines[0].split(",")[0], `${id} at ${source} leads`, name);
      assertEquals(lines.filter((line) => line.endsWith(" alive")).length, members.length, name);
      assertMatch(child.stdout, /^ {2}invoices {2}m0, token \d+$/mu, name);
    }
  };

  await t.step("local()", async () => {
    const directory = `${cwd}/store`;
    const args = await argumentsOf(/^democracy members --witness local:billing --all$/u);
    await inEachRuntime([0, 1].map(() => local("billing", { directory })), args, {
      DEMOCRACY_WITNESS_DIRECTORY: directory,
    });
  });
  for (const host of ["127.0.0.1", "[::1]"]) {
    const why = host === "[::1]" && !HAS_IPV6 && "this machine has no IPv6";
    await t.step({
      ...skipIf(why, `fixed voters at ${host}`),
      async fn() {
        const peers = (await freeAddresses(3)).map((address) => address.replace("127.0.0.1", host));
        const args = await argumentsOf(/^democracy members --peers \S+$/u);
        const secret = crypto.randomUUID();
        const options = peers.map((source) => ({ source, peers, secret }));
        await inEachRuntime(options, [...args.with(2, peers.join()), "--all"], { DEMOCRACY_SECRET: secret });
      },
    });
  }
});
