/**
 * A process that runs many members on its main thread, each with its own socket. It reads commands from stdin and exits
 * when stdin closes.
 *
 * @module
 */

import process from "node:process";
import { Democracy } from "../../../mod.ts";
import { sleep } from "../../harness/waiting.ts";
import { readLines } from "../../harness/lines.ts";
import type {
  CrowdAnswers,
  CrowdCommand,
  CrowdLine,
  CrowdMemory,
  CrowdSettings,
  CrowdUsage,
  CrowdView,
} from "./crowd_protocol.ts";

/** Delay between joins, in ms. It mimics a rollout and avoids starting all members in one event loop turn. */
const JOIN_PAUSE = 40;

const encoder = new TextEncoder();

class Crowd {
  readonly #members: Democracy[] = [];
  #removals = 0;

  async obey(command: CrowdCommand): Promise<CrowdAnswers[keyof CrowdAnswers]> {
    switch (command.name) {
      case "join":
        return await this.#join(command.settings);
      case "look":
        return this.#look();
      case "usage":
        return this.#usage();
      case "memory":
        return measureMemory();
    }
  }

  async leave(): Promise<void> {
    await Promise.all(this.#members.map((member) => member.close()));
  }

  async #join({ sources, ...options }: CrowdSettings): Promise<CrowdAnswers["join"]> {
    for (const source of sources) {
      const member = new Democracy({ ...options, source, id: source, isolation: "none", broadcast: false });
      member.on("removed", () => this.#removals++);
      this.#members.push(member);
      await sleep(JOIN_PAUSE);
    }
    await Promise.all(this.#members.map(({ ready }) => ready));
    return { joined: this.#members.length };
  }

  #look(): CrowdView {
    const seen = this.#members.map((member) => Object.keys(member.nodes()).length);
    const leaders = new Set(this.#members.map((member) => member.leader()?.id ?? null));
    return { fewest: Math.min(...seen), leaders: [...leaders], removals: this.#removals };
  }

  #usage(): CrowdUsage {
    const { user, system } = process.cpuUsage();
    return {
      at: performance.now(),
      cpu: (user + system) / 1000,
      members: this.#members.map((member) => {
        const { sent, bytesSent, received, dropped } = member.stats();
        const drops = Object.values(dropped).reduce((sum, count) => sum + count, 0);
        return { id: member.id, sent, bytesSent, received, dropped: drops };
      }),
    };
  }
}

/** Measures memory after a collection, to exclude garbage. */
function measureMemory(): CrowdMemory {
  Reflect.get(globalThis, "gc")?.();
  const { rss, heapUsed } = Deno.memoryUsage();
  return { rss, heap: heapUsed };
}

function say(line: CrowdLine): void {
  let bytes = encoder.encode(`${JSON.stringify(line)}\n`);
  while (bytes.length > 0) bytes = bytes.subarray(Deno.stdout.writeSync(bytes));
}

/** Runs a throwaway member to exclude one-time loading and compilation costs. */
async function warmUp(): Promise<void> {
  await using alone = new Democracy({ source: "127.0.0.1:0", peers: [], isolation: "none", broadcast: false });
  await alone.lead(() => {});
}

async function main(): Promise<void> {
  await warmUp();
  const crowd = new Crowd();
  for await (const line of readLines(Deno.stdin.readable)) {
    const { seq, ...command }: CrowdCommand & { readonly seq: number } = JSON.parse(line);
    crowd.obey(command).then(
      (answer) => say({ reply: seq, answer }),
      (error: unknown) => say({ reply: seq, error: error instanceof Error ? error.message : String(error) }),
    );
  }
  await crowd.leave();
}

await main();
