/** Members of any release in virtual time, and `democracy members` beside them. */

import { answerOf } from "../../../src/cli/members/answer.ts";
import { votersIn } from "../../../src/cli/members/locate.ts";
import { survey } from "../../../src/cli/members/survey.ts";
import { MemoryWitness } from "../../../src/testing/memory_witness.ts";
import { Switchboard } from "../../../src/testing/switchboard.ts";
import { VirtualClock } from "../../../src/testing/virtual_clock.ts";
import { parseRecord } from "../../../src/wire/record_text.ts";
import { today } from "../../protocol/virtual_cluster.ts";

export const SECRET = "the secret of the members";
export const SHARDS = Array.from({ length: 12 }, (_, index) => `shard-${index}`);
const PASS = (pass) => pass();
export const addressOf = (index) => `10.0.0.${index + 1}:12345`;

/** The ways to form a cluster: whether it has a witness, a list of peers and a secret. */
export const KINDS = {
  "a witness": { hasWitness: true },
  "a witness and a secret": { hasWitness: true, secret: SECRET },
  "a witness and peers": { hasWitness: true, hasPeers: true },
  "a witness, peers and a secret": { hasWitness: true, hasPeers: true, secret: SECRET },
  "fixed voters": { hasPeers: true },
  "fixed voters and a secret": { hasPeers: true, secret: SECRET },
};

export class SurveyedCluster {
  members = [];
  /** The members' events of membership and leadership, and their log lines above `debug`. */
  seen = [];
  #asks = 0;

  constructor({ hasWitness = false, hasPeers = false, secret, size = 3, seed = 1, code = today }) {
    this.clock = new VirtualClock(seed);
    this.network = new Switchboard(this.clock);
    this.witness = hasWitness ? new MemoryWitness(this.clock) : undefined;
    this.peers = hasPeers ? Array.from({ length: size }, (_, index) => addressOf(index)) : undefined;
    Object.assign(this, { secret, code });
  }

  /** Starts the members, each with a named election and the shards, and waits until they are calm. */
  static async start(kind, options = {}) {
    const stage = new SurveyedCluster(kind);
    for (let index = 0; index < (kind.size ?? 3); index++) {
      const member = stage.join(index, options);
      member.election("invoices");
      member.spread(SHARDS, { start() {}, stop() {} });
      await stage.advance(50);
    }
    await stage.advance(kind.calmAfter ?? 8000);
    stage.seen = [];
    return stage;
  }

  get leader() {
    return this.members.find((member) => member.isLeader());
  }

  join(index, more = {}) {
    const { Democracy, onPlatform, localPorts, serve } = this.code;
    const { clock, witness: store } = this;
    const [id, source] = [`m${index}`, addressOf(index)];
    const start = () => {
      const [near, far] = localPorts();
      serve(far, (_, handlers) => Promise.resolve(this.network.bind(source, handlers)), clock);
      return { ...near, terminate: () => Promise.resolve() };
    };
    const log = (text, ...details) => this.seen.push({ by: id, what: details.at(-1).event, about: text });
    const logger = { debug() {}, info: log, warn: log, error: log };
    const witness = store &&
      { read: store.read.bind(store), swap: store.swap.bind(store), machine: id, adaptiveOutage: true };
    const options = { id, source, cluster: "app", witness, peers: this.peers, secret: this.secret, logger, ...more };
    const member = new Democracy(onPlatform({ ...options, broadcast: false }, { clock, start, scope: "members" }));
    for (const what of ["added", "removed", "updated", "leader"]) {
      member.on(what, (peer) => this.seen.push({ by: id, what, about: peer?.id }));
    }
    this.members.push(member);
    return member;
  }

  advance(ms) {
    return this.clock.run(ms, () => false);
  }

  /** Makes members neither hear nor answer. */
  cutOff(...members) {
    this.network.sides = new Map(members.map(({ source }, side) => [source, side]));
  }

  /** Resolves with the answer, and the virtual `ms` that it took. `send` and `receive` may drop the command's datagrams. */
  async ask({ wantsAll = false, isMinted = false, wait = 1000, send = PASS, receive = PASS, ...given } = {}) {
    const text = await this.witness?.read("app");
    const { record, key } = text === undefined ? {} : parseRecord(text, "app");
    const location = {
      cluster: "app",
      hasWitness: this.witness !== undefined,
      secrets: [this.secret ?? (this.peers ? [] : key)].flat(),
      source: `10.0.1.1:${40_000 + this.#asks++}`,
      addresses: this.peers ?? [...new Set(votersIn(record).map(({ address }) => address))],
      reading: record === undefined ? { state: "no-witness" } : { state: "read", record },
      isListed: this.peers !== undefined,
      ...given,
    };
    const bind = (source, { onDatagram }) => {
      const socket = this.network.bind(source, { onDatagram: (bytes, from) => receive(() => onDatagram(bytes, from)) });
      return Promise.resolve({ ...socket, send: (bytes, to) => send(() => socket.send(bytes, to), bytes) });
    };
    const began = this.clock.now();
    let findings;
    const surveyed = survey({ ...location, wantsAll, wait }, bind, this.clock).then((found) => findings = found);
    await this.clock.run(20 * wait, () => findings);
    await surveyed;
    return {
      ...answerOf(location, findings, { wantsAll, isMinted }),
      ms: this.clock.now() - began,
      location,
      findings,
    };
  }

  /** The members' own view of the cluster, in the form of the answer of `--all`. */
  belief() {
    const { id, source, token } = this.leader;
    const leaders = Object.entries(this.leader.elections());
    const count = (member, isShard) =>
      leaders.filter(([name, leader]) => SHARDS.includes(name) === isShard && leader?.id === member.id).length;
    return {
      leader: { id, source, token },
      members: this.members.map((member) => ({
        id: member.id,
        source: member.source,
        state: "alive",
        reason: null,
        voter: member.nodes()[member.id].voter,
        eligible: member.nodes()[member.id].eligible,
        elections: count(member, false),
        shards: count(member, true),
      })),
      elections: Object.fromEntries(leaders),
    };
  }

  async [Symbol.asyncDispose]() {
    this.cutOff();
    let isClosed = false;
    const closed = Promise.all(this.members.map((member) => member.close())).finally(() => isClosed = true);
    await this.clock.run(200_000, () => isClosed);
    await closed;
  }
}

/** The part of an answer that {@linkcode SurveyedCluster.belief} predicts. */
export function comparable({ leader, members, elections }) {
  return { leader, members, elections: Object.fromEntries(elections.map(({ name, leader }) => [name, leader])) };
}

/** Whether an entry of {@linkcode SurveyedCluster.seen} is a visitor's coming or going. */
export function isVisit({ what, about }) {
  return ["added", "removed"].includes(what) && about.includes("democracy-members-");
}
