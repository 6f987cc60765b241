/**
 * Three Node processes of `member.mjs`, whose datagrams pass a relay and whose wall clocks are two seconds apart.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { freeAddresses } from "../../../../support/harness/addresses.ts";
import { ROOT } from "../../../../support/base/process.ts";
import { Relay } from "../../../../support/harness/relay.ts";
import { installBundle } from "../../../bundled.ts";
import { Log } from "./log.ts";
import { JOBS_CLUSTER, Server } from "./server.ts";

/** The members' `timeout`, in ms. With the default, a busy machine's pause of a second would abort a run. */
export const VOTE_LENGTH = 3000;

/** How far each wall clock is ahead or behind, in ms. */
const SHIFT = 1000;

/** One process. */
export interface Instance {
  readonly name: string;
  /** The index of its address. */
  readonly slot: number;
  /** What its wall clock is ahead by, in ms. */
  readonly offset: number;
  readonly child: ChildProcess;
  readonly ended: Promise<unknown>;
}

/** Bundles the library into a temporary folder beside the programs. It is removed at exit. */
export async function installService(): Promise<string> {
  const folder = await installBundle("jobs");
  for (const file of ["member.mjs", "worker.mjs", "clock.cjs"]) {
    await Deno.copyFile(`${ROOT}/tests/system/end_to_end/jobs/${file}`, `${folder}/${file}`);
  }
  return folder;
}

/** The processes of one test, and all that they talk to. */
export class Service implements AsyncDisposable {
  readonly hasWitness: boolean;
  readonly log: Log;
  readonly server: Server;
  readonly relay: Relay = new Relay();
  /** Every process that was started, by name. */
  readonly instances: Map<string, Instance> = new Map();
  /** The release that new processes run. Each has its own migration. */
  release = 1;
  readonly #installed: string;
  #sources: string[] = [];
  #peers: string[] = [];

  /** Without a witness, the voters are fixed and the jobs get the option `store`. */
  constructor(installed: string, hasWitness: boolean) {
    this.#installed = installed;
    this.hasWitness = hasWitness;
    this.log = new Log(Deno.makeTempFileSync({ dir: installed }));
    this.server = new Server(this.log);
  }

  /** The processes that run now. */
  get living(): Instance[] {
    return [...this.instances.values()].filter(({ child }) => child.exitCode === null && child.signalCode === null);
  }

  /** Starts three processes at once, and waits until they have settled. */
  async open(): Promise<void> {
    // With a witness, a deploy starts the new process beside the old one.
    this.#sources = await freeAddresses(this.hasWitness ? 4 : 3);
    this.#peers = await this.relay.open(this.#sources);
    for (const offset of [SHIFT, -SHIFT, SHIFT]) this.start(offset);
    await this.settled();
  }

  /** Starts a process at a free address. */
  start(offset: number): void {
    const name = `process-${this.instances.size}`;
    const slot = this.#sources.findIndex((_, index) => this.living.every((other) => other.slot !== index));
    const addresses = { source: this.#sources[slot], advertise: this.#peers[slot], peers: this.#peers };
    const options = { ...addresses, cluster: JOBS_CLUSTER, timeout: VOTE_LENGTH };
    const { hasWitness, release } = this;
    const settings = { name, offset, options, hasWitness, release, log: this.log.path, server: this.server.url };
    const env = { ...process.env, SETTINGS: JSON.stringify(settings), NODE_OPTIONS: "--require ./clock.cjs" };
    const child = spawn("node", ["member.mjs"], { cwd: this.#installed, env, stdio: ["ignore", "ignore", "pipe"] });
    child.stderr.on("data", (chunk) => this.log.output += chunk);
    this.instances.set(name, { name, slot, offset, child, ended: once(child, "close") });
  }

  /** Waits until the living processes have migrated, see just each other, and reach three voters. */
  async settled(): Promise<void> {
    const names = this.living.map(({ name }) => name).sort();
    await this.log.until(`${names} have settled`, () =>
      names.every((name) => {
        const status = this.log.all("status").findLast((entry) => entry.name === name);
        return status?.members === names.join() && status.voters === 3 && status.reachable === 3 && status.isReady &&
          this.log.all("migrated").some((entry) => entry.name === name);
      }));
    for (const name of names) {
      const threads = this.log.all("shifted").filter((entry) => entry.name === name);
      assertEquals(threads.length, 2, `both threads of ${name} should have its clock`);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { child } of this.living) child.kill("SIGKILL");
    await Promise.all([...this.instances.values()].map(({ ended }) => ended));
    await this.relay.close();
    await this.server[Symbol.asyncDispose]();
  }
}
