import { execFileSync } from "node:child_process";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { assert, assertEquals, assertGreater } from "@std/assert";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { sleep, until } from "../../support/harness/waiting.ts";
import { Command } from "../../support/harness/command.ts";
import { QUICK, withCluster } from "../../support/harness/members.ts";
import { sendSignal } from "../../support/base/signals.ts";

const WRITER = fileURLToPath(new URL("./writer.ts", import.meta.url));
const PACE = ["--interval", "100ms", "--timeout", `${QUICK.timeout}ms`, "--grace", "200ms"];

/** The output of one run of the command: consecutive lines with the same token and pid. */
interface Run {
  readonly token: number;
  readonly pid: number;
  lines: number;
}

/** Returns the runs in log order. Concurrent runs would interleave their lines and appear as alternating runs. */
async function runsOf(log: string): Promise<Run[]> {
  const runs: Run[] = [];
  for (const line of (await Deno.readTextFile(log)).split("\n").slice(0, -1)) {
    const [token = 0, pid = 0] = line.split(" ").map(Number);
    const last = runs.at(-1);
    if (last?.token === token && last.pid === pid) last.lines++;
    else runs.push({ token, pid, lines: 1 });
  }
  return runs;
}

/** Reads a numeric field of a process from `ps`. Returns undefined if the process has ended. */
function ask(field: "pgid" | "ppid", pid: number): number | undefined {
  try {
    return Number(execFileSync("ps", ["-o", `${field}=`, "-p", String(pid)], { encoding: "utf8" }));
  } catch (error) {
    if (isThere(pid)) throw error;
  }
}

function isThere(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

class ExecMembers {
  readonly members: Command[] = [];
  readonly #guards = new Set<number>();
  readonly log: string;
  readonly #peers: readonly string[];
  readonly #name = `test ${crypto.randomUUID()}`;

  constructor(peers: readonly string[], log: string) {
    this.#peers = peers;
    this.log = log;
    for (const index of peers.keys()) this.start(index);
  }

  start(index: number): void {
    const writer = [process.execPath, "run", "-A", "--quiet", "--no-config", WRITER, this.log];
    // Run the writer as a child of the command, so the test covers the whole process group.
    const shell = ["sh", "-c", '"$@" & wait', "sh"];
    this.members[index] = new Command(["exec", ...PACE, "--", ...shell, ...writer], {
      DEMOCRACY_SOURCE: this.#peers[index] ?? "",
      DEMOCRACY_PEERS: this.#peers.join(","),
      DEMOCRACY_CLUSTER: this.#name,
      DEMOCRACY_ID: `m${index}`,
    });
  }

  /** Waits for a live run with a token greater than `token`. */
  async after(token: number): Promise<{ readonly run: Run; readonly guard: number; readonly index: number }> {
    const deadline = performance.now() + 30_000;
    for (;;) {
      const run = (await runsOf(this.log)).at(-1);
      const guard = run !== undefined && run.token > token ? ask("pgid", run.pid) : undefined;
      if (run !== undefined && guard !== undefined) {
        const parent = ask("ppid", guard);
        const index = this.members.findIndex((member) => member.pid === parent);
        this.#guards.add(guard);
        if (index !== -1) return { run, guard, index };
      }
      if (performance.now() > deadline) {
        throw new Error(
          `Nobody runs the command after ${token}: ${this.members.map(({ stderr }) => stderr).join("\n")}`,
        );
      }
      await sleep(20);
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
  }

  /** Kills any processes that a failed guard left behind. */
  clear(): void {
    for (const guard of this.#guards) sendSignal(-guard, "SIGKILL");
  }
}

type Blow = (
  cluster: ExecMembers,
  at: { readonly run: Run; readonly guard: number; readonly index: number },
) => Promise<void>;

/** Faults to inject into the leader, by name. Each must cause a new run to start. */
const BLOWS: Readonly<Record<string, Blow>> = {
  async "the member is killed"(cluster, { index }) {
    await cluster.members[index]?.kill();
    cluster.start(index);
  },
  async "the member is stopped for longer than its lease"(cluster, { run, index }) {
    cluster.members[index]?.signal("SIGSTOP");
    await cluster.after(run.token);
    cluster.members[index]?.signal("SIGCONT");
  },
  async "the guard is killed"(_cluster, { guard }) {
    process.kill(guard, "SIGKILL");
    await until("the guard is gone", () => !isThere(guard));
  },
  async "the guard is stopped, and then killed"(_cluster, { guard }) {
    process.kill(guard, "SIGSTOP");
    await sleep(200);
    process.kill(guard, "SIGKILL");
    await until("the guard is gone", () => !isThere(guard));
  },
};

Deno.test("exec: the command never runs twice at once, whichever process is killed or stopped", async () => {
  const log = await Deno.makeTempFile({ prefix: "democracy_exec_" });
  const cluster = new ExecMembers(await freeAddresses(3), log);
  try {
    let at = await cluster.after(0);
    for (const blow of Object.values(BLOWS)) {
      await blow(cluster, at);
      at = await cluster.after(at.run.token);
      await sleep(300);
    }
    // Every guard must detect that its member is gone and leave no process behind.
    const { guard, run } = await cluster.after(0);
    await cluster.stop();
    await until("the command of the last leader is gone", () => !isThere(run.pid) && !isThere(guard));
    const runs = await runsOf(log);
    assertGreater(runs.length, Object.keys(BLOWS).length);
    const tokens = runs.map(({ token }) => token);
    assertEquals(tokens, [...new Set(tokens)].sort((a, b) => a - b), "runs alternate, or tokens fall");
    assert(runs.every(({ lines }) => lines > 0));
  } finally {
    await cluster.stop();
    cluster.clear();
    await Deno.remove(log);
  }
});

Deno.test("exec: a killed member hands over once its command is gone, long before its lease ends", async () => {
  const [cluster, secret] = [crypto.randomUUID(), crypto.randomUUID()];
  // No member may lead until all have left quarantine. Otherwise the quarantine would last as long as the lease.
  const options = { cluster, secret, timeout: 300_000, quarantine: "until-idle", eligible: false } as const;
  await withCluster(options, async (members) => {
    const [replaced, heir] = [members[0]!, members[1]!];
    await until("all members vote", () => members.every((member) => member.isReady()));
    await replaced.close();
    const flags = ["--timeout", "300s", "--quarantine", "until-idle", "--grace", "500ms"];
    const leader = new Command(["exec", ...flags, "--", "sh", "-c", 'trap "" TERM; echo $$; exec sleep 60'], {
      DEMOCRACY_SOURCE: replaced.source,
      DEMOCRACY_PEERS: members.map(({ source }) => source).join(),
      DEMOCRACY_CLUSTER: cluster,
      DEMOCRACY_SECRET: secret,
    });
    try {
      await until("the command runs", () => leader.stdout.endsWith("\n"), 30_000);
      await heir.update({ eligible: true });
      await leader.kill();
      await until("another member leads", () => heir.isLeader(), 30_000);
      assert(!isThere(Number(leader.stdout)), "the command is gone when another member leads");
    } finally {
      await leader.kill();
      await leader.ended;
    }
  });
});
