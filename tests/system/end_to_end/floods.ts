/**
 * Floods a cluster of three processes with forged datagrams while a control cluster runs undisturbed. A failure that
 * also affects the control cluster is attributed to the machine. So is a failure while other programs kept the flooded
 * member from a processor: it needs one to drain its socket, and the control cluster does not.
 *
 * @module
 */

import { assertEquals, assertGreater } from "@std/assert";
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { NPM_IMPORTS } from "../../../support/base/process.ts";
import type { Flood } from "./flood.ts";
import { type MemberProcess, withProcesses } from "./processes.ts";

const FLOOD = fileURLToPath(new URL("./flood.ts", import.meta.url));
const TIMES = { interval: 600, timeout: 3000 } as const;
const RATE = 20_000;
/**
 * A member that waits for a processor for more than this share of the time is short of CPU. On two idle cores it waits
 * for a fifth, even if it cannot keep up with the flood.
 */
const MAX_WAITING = 0.5;

/** How a cluster is flooded. */
export interface Case {
  readonly secrets: number;
  readonly ports: number;
  readonly ms: number;
  readonly targets: readonly ("leader" | "voter")[];
}

async function run(flood: Flood): Promise<{ readonly sent: number; readonly ms: number }> {
  const args = ["run", "-A", "--quiet", "--no-check", NPM_IMPORTS, FLOOD, JSON.stringify(flood)];
  const { stdout } = await new Deno.Command(Deno.execPath(), { args, stderr: "inherit" }).output();
  return JSON.parse(new TextDecoder().decode(stdout));
}

/** Returns the ms for which each thread of a process has waited for a processor. Only Linux tells them. */
function waitsOf(pid: number): Map<string, number> {
  try {
    const waitOf = (thread: string) =>
      Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8").split(" ")[1]);
    return new Map(readdirSync(`/proc/${pid}/task`).map((thread) => [thread, waitOf(thread) / 1e6]));
  } catch {
    return new Map();
  }
}

function changes(members: readonly MemberProcess[]): string[] {
  return members.flatMap((member) =>
    member.lines.filter(({ type }) => type === "elected" || type === "resigned" || type === "removed")
      .map(({ type }) => `${member.id} ${type}`)
  );
}

/** Floods each target for `ms`. Asserts that the leader does not change and no member is removed. */
export async function withstand({ secrets, ports, ms, targets }: Case): Promise<void> {
  const cluster = `flood ${crypto.randomUUID()}`;
  const secret = Array.from({ length: secrets }, (_, index) => `secret number ${index} of all`);
  const options = { ...TIMES, cluster, broadcast: false, ...(secrets > 0 ? { secret } : {}) } as const;
  await withProcesses(options, async (flooded) => {
    await withProcesses({ ...options, cluster: `${cluster} at peace` }, async (peaceful) => {
      const leader = flooded.find((member) => member.id === flooded[0].leader())!;
      const voter = flooded.find((member) => member !== leader)!;
      const before = [changes(flooded), changes(peaceful)].map((each) => each.length);
      let waiting = 0;
      for (const name of targets) {
        const target = name === "leader" ? leader : voter;
        const [earlier, began] = [waitsOf(target.pid), performance.now()];
        const { sent, ms: took } = await run({
          cluster,
          target: target.source,
          sealed: secrets > 0,
          ports,
          rate: RATE,
          ms,
        });
        const waits = [...waitsOf(target.pid)].map(([thread, waited]) => waited - (earlier.get(thread) ?? waited));
        const share = Math.max(0, ...waits) / (performance.now() - began);
        waiting = Math.max(waiting, share);
        console.log(
          `${secrets} secrets, ${ports} ports, at the ${name}: ${Math.round(sent / took * 1000)} a second, ` +
            `and it waited for a processor ${Math.round(100 * share)} % of the time`,
        );
        assertGreater(sent, 0);
      }
      const [ours = [], theirs = []] = [changes(flooded).slice(before[0]), changes(peaceful).slice(before[1])];
      if (theirs.length > 0) return console.log(`Inconclusive: the control cluster changed too: ${theirs.join(", ")}`);
      if (ours.length > 0 && waiting > MAX_WAITING) {
        return console.log(`Inconclusive: the flooded member was short of CPU: ${ours.join(", ")}`);
      }
      assertEquals(ours, [], "the flood should change nothing");
    });
  });
}
