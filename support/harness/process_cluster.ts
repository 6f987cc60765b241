/**
 * A local cluster with one process per member.
 *
 * @module
 */

import { freeAddresses } from "./addresses.ts";
import { type Contradiction, contradiction, type MemberBelief } from "./belief.ts";
import { MachineClock } from "./clock.ts";
import { IN_DENO, type Launch, MemberProcess } from "./member_process.ts";
import type { Answers, JoinSettings, MemberRecord } from "./protocol.ts";
import { sleep, until } from "./waiting.ts";

/** Maximum wait for agreement, in ms. */
const AGREEMENT = 15_000;

/** Shared member settings and sampling options. */
export interface ClusterSettings extends
  Pick<
    JoinSettings,
    "interval" | "timeout" | "quarantine" | "stallTimeout" | "quorum" | "sampleEvery" | "statusEvery" | "witnessFolder"
  > {
  readonly count: number;
  /** The directory for the members' state files. By default they have none. */
  readonly stateFolder?: string;
  /** The addresses that members bind. Defaults to free ones on loopback. */
  readonly sources?: readonly string[];
  /** Returns how to start the member with this index. Defaults to Deno. */
  readonly launch?: (index: number) => Launch;
  /** Maps the members' bound addresses to the relay addresses that peers send to. */
  readonly relay?: (bound: readonly string[]) => Promise<readonly string[]>;
}

/** The members' observations since {@linkcode ProcessCluster.watch}. */
export interface ClusterRecord {
  readonly members: ReadonlyMap<string, MemberRecord>;
  readonly beliefs: readonly MemberBelief[];
  readonly contradiction: Contradiction;
}

/** A cluster whose first member is the heaviest. */
export class ProcessCluster {
  readonly settings: ClusterSettings;
  /** Heaviest first. */
  readonly members: MemberProcess[] = [];
  readonly clock = new MachineClock();
  /** The bound addresses. */
  readonly sources: readonly string[];
  /** The advertised addresses. */
  readonly addresses: readonly string[];
  /** Called on every status report. */
  onChange: () => void = () => {};
  #cluster: string = crypto.randomUUID();
  #killed: MemberBelief[] = [];

  private constructor(settings: ClusterSettings, sources: readonly string[], addresses: readonly string[]) {
    this.settings = settings;
    this.sources = sources;
    this.addresses = addresses;
  }

  /** Starts the processes; none has joined yet. */
  static async start(settings: ClusterSettings): Promise<ProcessCluster> {
    const sources = settings.sources ?? await freeAddresses(settings.count);
    const cluster = new ProcessCluster(settings, sources, await settings.relay?.(sources) ?? sources);
    for (let index = 0; index < settings.count; index++) cluster.#spawn(index);
    return cluster;
  }

  /** The weight of a member. */
  weightOf(member: MemberProcess): number {
    return this.settings.count - this.members.indexOf(member);
  }

  /** Returns the member that reports leading, if any. */
  leader(): MemberProcess | undefined {
    return this.members.find((member) => member.answers && member.status?.leads === true);
  }

  /** Returns the members that can respond. */
  present(): MemberProcess[] {
    return this.members.filter((member) => member.condition === "running" || member.condition === "starting");
  }

  /** Joins all members concurrently. */
  async joinAll(): Promise<Answers["join"][]> {
    return await Promise.all(this.members.map((member) => this.join(member)));
  }

  /** Makes all members leave. They can then rejoin as a new cluster with no history. */
  async leaveAll(): Promise<void> {
    await Promise.all(this.members.map((member) => member.ask({ name: "leave" })));
    for (const member of this.members) member.status = undefined;
    this.#cluster = crypto.randomUUID();
  }

  /** Waits until all agree on one leader and see each other; resolves to the leader, and rejects after `ms`. */
  async agreed(ms = AGREEMENT): Promise<MemberProcess> {
    let leader: MemberProcess | undefined;
    await until("all members agree on one leader", () => {
      leader = this.leader();
      return this.members.every(({ answers, status }) =>
        answers && status?.leader === leader?.id && status?.members.length === this.members.length
      );
    }, ms).catch((error) => {
      const seen = this.members.map(({ id, condition, status }) => ({ id, condition, ...status }));
      throw new Error(`${error.message}: ${JSON.stringify(seen)}`, { cause: error });
    });
    if (leader === undefined) throw new Error("All members agree that nobody leads");
    return leader;
  }

  /**
   * Waits until a member other than `former` leads; resolves to it. Given its `token`, a new term of `former` counts
   * too, because a stalled machine can cause an election that it wins.
   */
  async successor(former: MemberProcess, token?: number | null): Promise<MemberProcess> {
    let leader: MemberProcess | undefined;
    await until(`a member other than ${former.id} leads`, () => {
      leader = this.leader();
      return leader !== undefined &&
        (leader.id !== former.id || (token !== undefined && leader.status?.token !== token));
    }, AGREEMENT);
    return leader ?? former;
  }

  /** Starts recording. */
  async watch(): Promise<void> {
    this.#killed = [];
    this.clock.calibrate();
    await Promise.all(this.present().map((member) => member.ask({ name: "watch" })));
  }

  /** Returns the observations since {@linkcode ProcessCluster.watch}, including those of killed members. */
  async record(): Promise<ClusterRecord> {
    const members = new Map<string, MemberRecord>();
    await Promise.all(
      this.present().map(async (member) => members.set(member.id, await member.ask({ name: "record" }))),
    );
    const beliefs = [...this.#killed];
    for (const [member, record] of members) {
      for (const belief of record.beliefs) beliefs.push({ ...belief, member });
    }
    return { members, beliefs, contradiction: contradiction(beliefs) };
  }

  /** Kills a member and resolves with the time of the kill. */
  async crash(member: MemberProcess): Promise<number> {
    const { beliefs } = await member.ask({ name: "record" });
    member.signal("SIGKILL");
    const at = this.clock.now();
    // The rest of its record is lost, so assume that it led until it died.
    const last = beliefs.at(-1);
    for (const belief of beliefs) {
      this.#killed.push({ ...belief, member: member.id, to: belief === last ? at : belief.to });
    }
    await member.gone();
    return at;
  }

  /** Starts a new process in the place of one that was killed, and lets it join. */
  async restart(member: MemberProcess): Promise<void> {
    const index = this.members.indexOf(member);
    await this.join(this.#spawn(index));
  }

  /** Adds a member that is not currently in the cluster. */
  async join(member: MemberProcess): Promise<Answers["join"]> {
    const index = this.members.indexOf(member);
    const source = this.sources[index];
    if (source === undefined) throw new RangeError(`${member.id} is not a member of this cluster`);
    const { interval, timeout, quarantine, stallTimeout, quorum, sampleEvery, statusEvery } = this.settings;
    const settings: JoinSettings = {
      id: member.id,
      weight: this.weightOf(member),
      source,
      advertise: this.addresses[index],
      peers: this.addresses,
      cluster: this.#cluster,
      state: this.settings.stateFolder && `${this.settings.stateFolder}/${member.id}`,
      witnessFolder: this.settings.witnessFolder,
      workerUrl: this.#launch(index).workerUrl,
      interval,
      timeout,
      quarantine,
      stallTimeout,
      quorum,
      sampleEvery,
      statusEvery,
    };
    return await member.ask({ name: "join", settings });
  }

  /** Waits until restarted members may vote again. */
  async settled(): Promise<MemberProcess> {
    await this.agreed();
    await sleep(this.settings.timeout + this.settings.interval);
    return await this.agreed();
  }

  /** Stops all processes. Resolves with whether all exited cleanly. */
  async end(): Promise<boolean> {
    const ended = await Promise.all(this.members.map((member) => member.end()));
    return ended.every((well) => well);
  }

  #launch(index: number): Launch {
    return this.settings.launch?.(index) ?? IN_DENO;
  }

  #spawn(index: number): MemberProcess {
    const member = new MemberProcess(`m${index + 1}`, this.#launch(index));
    member.onStatus = (): void => this.onChange();
    this.members[index] = member;
    return member;
  }
}
