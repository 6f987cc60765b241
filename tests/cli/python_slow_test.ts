/** A Python program on three members. The judge sees only when the program works. */

import { readFileSync, writeFileSync } from "node:fs";
import { assert, assertEquals } from "@std/assert";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { Child } from "../../support/harness/child.ts";
import { parting, Relay } from "../../support/harness/relay.ts";
import { toolTest } from "../tools.ts";
import { Commands } from "./commands.ts";

const PYTHON = { program: "python3", probe: ["--version"], debian: "python3" };
const WORK = `import os, signal, sys, time
signal.alarm(200)
out = open(sys.argv[1], "a", buffering=1)
def work(token):
    out.write("%s %s\\n" % (token, sys.argv[2]))
    time.sleep(0.01)
`;
const FAILS_ONCE = `good_work, calls = work, 0
def work(token):
    global calls
    calls += 1
    good_work(token)
    if calls == 10: raise ValueError("bad row")
`;
const STUBBORN = `signal.signal(signal.SIGTERM, signal.SIG_IGN)
while True: work(os.environ["DEMOCRACY_TOKEN"])`;
/** The program is in a session of its own, below a group of its own. */
const WRAPPER = ["sh", "-c", 'timeout 1h setsid --wait "$@"; echo done', "sh"];

for (const mode of ["exec", "sidecar"]) {
  await toolTest(PYTHON, `with ${mode}, it works in one place through a stop, a kill, a pause and a cut`, async () => {
    using folder = temporaryFolder();
    const log = `${folder.cwd}/log`;
    writeFileSync(log, "");
    const steps = () => readFileSync(log, "utf8").split("\n").slice(0, -1).map((line) => line.split(" ").map(Number));
    const sources = await freeAddresses(3);
    const relay = new Relay();
    const peers = await relay.open(sources);
    await using stack = new AsyncDisposableStack();
    stack.defer(() => relay.close());
    const commands = stack.use(new Commands({ DEMOCRACY_PEERS: peers.join(), DEMOCRACY_TIMEOUT: "3s" }));
    const programs = [];
    const start = async (index: number) => {
      const flags = ["--source", sources[index], "--advertise", peers[index]];
      const python = (text: string) => ["python3", "-c", WORK + text, log, String(index)];
      if (mode === "exec") return commands.start("exec", ...flags, "--", ...WRAPPER, ...python(STUBBORN));
      const sidecar = commands.start("sidecar", ...flags, "--http", "127.0.0.1:0");
      const http = await commands.until("it serves", () => /serving http:\/\/(\S+)\n/u.exec(sidecar.stderr)?.[1]);
      const printed = (await docBlock("python", "import json")).replace("127.0.0.1:4040", http);
      programs.push(stack.use(new Child(python(FAILS_ONCE + printed))));
      return sidecar;
    };
    const members = await Promise.all([0, 1, 2].map(start));
    /** Waits until a program on another member has made some steps, and returns that member. */
    const successorOf = async (former?: number) => {
      const seen = steps().length;
      const [, index] = await commands.until("work", () => steps().slice(seen).filter(([, at]) => at !== former)[50]);
      return index;
    };

    let leader = await successorOf();
    for (const fault of ["SIGTERM", "SIGKILL", "SIGSTOP", "cut"] as const) {
      const former = leader;
      if (fault === "cut") relay.passes = parting(new Set([former]));
      else members[former].signal(fault);
      leader = await successorOf(former);
      assert(steps().every(([token], n, all) => n === 0 || token >= all[n - 1][0]), `two worked after ${fault}`);
      if (fault === "cut") break;
      await members[former].kill();
      members[former] = await start(former);
    }
    assertEquals(commands.output.match(/.*still running.*/gu), null);
    if (mode === "sidecar") {
      assert(programs.some(({ stderr }) => stderr.includes("bad row")), "a failed step is logged");
    }
  });
}
