/**
 * Scenarios and measurements for a three-process election.
 *
 * @module
 */

import { freeAddresses } from "../../harness/addresses.ts";
import { sleep, until } from "../../harness/waiting.ts";
import type { Contender, Program } from "./contender.ts";
import { Place } from "./place.ts";
import { type Answer, Rival } from "./rival.ts";
import { usageOf } from "./usage.ts";

const MEMBERS = 3;
/** Time allowed for agreeing on a leader, in ms. */
const AGREEMENT = 60_000;
/** Minimum time that a replaced leader stays paused, in ms. Members detect pauses of 500 ms or more. */
const PAUSE = 1000;
/** How long a member must be the only leader to count as agreement, in ms. */
const CALM = 200;

/** Repetition counts and durations. */
export interface Effort {
  readonly starts: number;
  readonly crashes: number;
  readonly stops: number;
  readonly pauses: number;
  /** Warm-up and measurement durations, in ms. */
  readonly warmUp: number;
  readonly steady: number;
}

/** Measured results. Times are in ms. */
export interface Outcome {
  /** From the last member's start to the first leader. */
  readonly coldStart: number[];
  /** From the leader's SIGKILL to a new leader. */
  readonly crash: number[];
  /** From the stop command to a new leader. */
  readonly stop: number[];
  /** How long two members both report leading after a replaced leader resumes. NaN if it was not replaced. */
  readonly wrong: number[];
  /** CPU ms per second for each follower. */
  readonly cpu: number[];
  /** Memory per member, in MiB. */
  readonly memory: number[];
  /** Total packets per second, including servers, divided by the number of members. */
  readonly packets: number[];
}

/** Three members of a contender, and the servers they need. */
class Election {
  readonly #launch: (index: number) => Program;
  readonly #place: Place;
  readonly rivals: Rival[] = [];

  constructor(launch: (index: number) => Program, place: Place) {
    this.#launch = launch;
    this.#place = place;
  }

  async startAll(): Promise<void> {
    for (let index = 0; index < MEMBERS; index++) this.#spawn(index);
    await Promise.all(this.rivals.map((rival) => rival.started()));
  }

  /** Restarts a member and waits until it has joined. */
  async restart(rival: Rival): Promise<void> {
    await rival.end();
    await this.#spawn(this.rivals.indexOf(rival)).started();
  }

  /** Waits for a single stable leader. */
  async agreed(): Promise<Rival> {
    const end = performance.now() + AGREEMENT;
    while (performance.now() < end) {
      const [leader, ...more] = this.rivals.filter(({ leads }) => leads);
      await sleep(CALM);
      if (leader?.leads === true && more.length === 0) {
        if (this.rivals.filter(({ leads }) => leads).length === 1) return leader;
      }
    }
    throw new Error(`Nobody led alone for ${AGREEMENT} ms`);
  }

  /** Returns another member's first report of leading after the given time. */
  async successor(leader: Rival, after: number, patience = AGREEMENT): Promise<Answer> {
    let found: Answer | undefined;
    await until("another leads", () => {
      const answers = this.rivals.filter((rival) => rival !== leader).flatMap(({ answers }) => answers);
      found = answers.find(({ at, leads }) => leads && at >= after);
      return found !== undefined;
    }, patience);
    return found!;
  }

  async endAll(): Promise<void> {
    await Promise.all(this.rivals.map((rival) => rival.end()));
    this.rivals.length = 0;
  }

  async packets(): Promise<number | undefined> {
    return await this.#place.packets();
  }

  #spawn(index: number): Rival {
    return this.rivals[index] = new Rival(this.#place.within(this.#launch(index)));
  }
}

async function coldStart(election: Election, outcome: Outcome): Promise<void> {
  await election.startAll();
  const begun = Date.now();
  await until("one leads", () => election.rivals.some(({ leads }) => leads), AGREEMENT);
  const first = Math.min(
    ...election.rivals.flatMap(({ answers }) => answers.filter(({ leads }) => leads).map(({ at }) => at)),
  );
  outcome.coldStart.push(Math.max(0, first - begun));
}

async function crash(election: Election, { crash }: Outcome): Promise<void> {
  const leader = await election.agreed();
  await sleep(Math.random() * CALM);
  const at = leader.signal("SIGKILL");
  crash.push((await election.successor(leader, at)).at - at);
  await election.restart(leader);
}

async function stop(election: Election, { stop }: Outcome): Promise<void> {
  const leader = await election.agreed();
  const at = await leader.stop();
  stop.push((await election.successor(leader, at)).at - at);
  await leader.gone();
  await election.restart(leader);
}

async function pause(election: Election, timeout: number, { wrong }: Outcome): Promise<void> {
  const leader = await election.agreed();
  const at = leader.signal("SIGSTOP");
  let replaced = true;
  try {
    await election.successor(leader, at, 10 * timeout + PAUSE).catch(() => replaced = false);
    await sleep(Math.max(timeout, PAUSE));
  } finally {
    leader.signal("SIGCONT");
  }
  if (!replaced) {
    wrong.push(NaN);
    return;
  }
  await until("the one that was stopped answers", () => leader.answers.some((answer) => answer.woke && answer.at > at));
  const first = leader.answers.findLast(({ woke }) => woke)!;
  if (!first.leads) {
    wrong.push(0);
    return;
  }
  // The resumed member may stay leader while its replacement steps down.
  await until("one of them leads alone", () => election.rivals.filter(({ leads }) => leads).length === 1, AGREEMENT);
  wrong.push(Math.max(...election.rivals.map(({ answers }) => answers.at(-1)?.at ?? 0)) - first.at);
}

async function steady(election: Election, { warmUp, steady }: Effort, outcome: Outcome): Promise<void> {
  const leader = await election.agreed();
  await Promise.all(election.rivals.map((rival) => rival.rest()));
  await sleep(warmUp);
  const others = election.rivals.filter((rival) => rival !== leader);
  const measure = () => Promise.all(others.map(({ pid }) => usageOf(pid)));
  const [before, packets, begun] = [await measure(), await election.packets(), performance.now()];
  await sleep(steady);
  const [after, more, seconds] = [await measure(), await election.packets(), (performance.now() - begun) / 1000];
  after.forEach((usage, index) => {
    const earlier = before[index];
    if (usage === undefined || earlier === undefined) return;
    outcome.cpu.push((usage.cpu - earlier.cpu) / seconds);
    outcome.memory.push(usage.memory);
  });
  if (packets !== undefined && more !== undefined) outcome.packets.push((more - packets) / seconds / MEMBERS);
}

async function endServers(servers: readonly Deno.ChildProcess[]): Promise<void> {
  for (const server of servers) server.kill("SIGTERM");
  await Promise.all(servers.map(async (server) => {
    const limit = setTimeout(() => server.kill("SIGKILL"), 5000);
    await server.status;
    clearTimeout(limit);
  }));
}

/**
 * Runs all scenarios for a contender in sequence, with its own processes.
 *
 * @throws {UnavailableContenderError} If this machine lacks a prerequisite.
 */
export async function play(contender: Contender, effort: Effort): Promise<Outcome> {
  const place = await Place.make();
  const folder = await Deno.makeTempDir({ prefix: "democracy_peers_" });
  const servers: Deno.ChildProcess[] = [];
  const outcome: Outcome = { coldStart: [], crash: [], stop: [], wrong: [], cpu: [], memory: [], packets: [] };
  try {
    const ports = (await freeAddresses(MEMBERS)).map((address) => Number(address.split(":")[1]));
    const launch = await contender.prepare({
      ports,
      folder,
      async serve(program) {
        const { program: file, args } = place.within(program);
        servers.push(
          new Deno.Command(file, { args: [...args], stdin: "null", stdout: "null", stderr: "null" }).spawn(),
        );
        await sleep(1000);
      },
    });
    const election = new Election(launch, place);
    try {
      for (let time = 0; time < effort.starts; time++) {
        await coldStart(election, outcome);
        if (time < effort.starts - 1) {
          await election.endAll();
          await sleep(contender.timeout);
        }
      }
      // A restarted member participates fully after one lease.
      const calm = () => sleep(contender.timeout + contender.interval);
      for (let time = 0; time < effort.crashes; time++) await calm().then(() => crash(election, outcome));
      for (let time = 0; time < effort.stops; time++) await calm().then(() => stop(election, outcome));
      for (let time = 0; time < effort.pauses; time++) {
        await calm().then(() => pause(election, contender.timeout, outcome));
      }
      await steady(election, effort, outcome);
    } finally {
      await election.endAll();
    }
    return outcome;
  } finally {
    await endServers(servers);
    await Deno.remove(folder, { recursive: true });
    await place.remove();
  }
}
