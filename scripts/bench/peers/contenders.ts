/**
 * The compared systems: packages from npm and Debian, and two programs built on the most popular Go libraries.
 *
 * @module
 */

import { NPM_IMPORTS, ROOT } from "../../../support/base/process.ts";
import { DEFAULT_TIMING, FAST_TIMING, type Timing } from "../../../support/harness/stand.ts";
import type { Contender, Program } from "./contender.ts";
import { entriesFor, goPrograms, peerPackages } from "./installs.ts";
import { etcdStore, postgresStore, redisStore } from "./stores.ts";

const MEMBER = `${ROOT}/scripts/bench/peers/members/member.mjs`;

/** The names of this library's contenders start with this. */
export const OURS = "this library";

/** Returns the command of a member in Node. `kind` names a file in `members`. */
export function inNode(kind: string, settings: object): Program {
  return { program: "node", args: [MEMBER, kind, JSON.stringify(settings)] };
}

function inDeno(kind: string, settings: object): Program {
  const flags = ["--no-check", "--allow-all", NPM_IMPORTS];
  return { program: Deno.execPath(), args: ["run", "--quiet", ...flags, MEMBER, kind, JSON.stringify(settings)] };
}

const RUNTIMES = { Node: inNode, Deno: inDeno };

/** This library: the npm package in Node, or the sources in Deno. */
function ours(settings: Timing, runtime: keyof typeof RUNTIMES): Contender {
  return {
    name: `${OURS}, ${runtime}`,
    ...settings,
    async prepare({ ports }) {
      const { module } = await entriesFor(runtime);
      return (index) => RUNTIMES[runtime]("ours", { index, ports, ...settings, module });
    },
  };
}

const HOST = "127.0.0.1";

/** The options beside the timing. */
const WITNESS_OPTIONS = {
  local: {},
  postgres: { source: `${HOST}:0` },
  redis: { source: `${HOST}:0`, patient: false },
};

/** The npm package in Node, with one of its witnesses. */
function witnessed(witness: "local" | "postgres" | "redis", more: Pick<Contender, "store" | "remark"> = {}): Contender {
  return {
    name: `${OURS}, ${witness} witness`,
    ...DEFAULT_TIMING,
    ...more,
    async prepare({ folder, storePort: port }) {
      const packages = port === undefined ? undefined : await peerPackages();
      const options = { ...DEFAULT_TIMING, ...WITNESS_OPTIONS[witness] };
      const settings = { witness, folder, host: HOST, port, packages, options, ...await entriesFor("Node") };
      return (_, round) => inNode("witness", { cluster: `peers-${round}`, ...settings });
    },
  };
}

/** This library with `local()`. */
export const LOCAL: Contender = witnessed("local");

/** This library with each of its witnesses. */
export const WITNESSED: readonly Contender[] = [
  LOCAL,
  witnessed("postgres", { store: postgresStore }),
  witnessed("redis", {
    store: redisStore({ durable: true }),
    remark: "Redis has an append-only file; with patient: false, or a cold start would take one outage",
  }),
];

/** democracy.js, the predecessor of this library. */
export const DEMOCRACY: Contender = {
  name: "democracy.js 3.1.3",
  ...DEFAULT_TIMING,
  remark: "it has no close(), so a stop is resign() followed by an exit",
  async prepare({ ports }) {
    const packages = await peerPackages();
    return (index) => inNode("democracy", { index, ports, ...DEFAULT_TIMING, packages });
  },
};

function clientOfStore(kind: "redlock" | "etcd" | "postgres", settings: object): Contender["prepare"] {
  return async ({ storePort: port }) => {
    const packages = await peerPackages();
    return (index) => inNode(kind, { index, port, ...settings, packages });
  };
}

const REDLOCK: Contender = {
  name: "redlock, one Redis",
  ...DEFAULT_TIMING,
  remark: "polls once per interval; the lock lasts one timeout",
  store: redisStore({ durable: false }),
  prepare: clientOfStore("redlock", DEFAULT_TIMING),
};

/** etcd enforces a minimum session of two seconds. */
const ETCD_TIMEOUT = 2000;

const ETCD: Contender = {
  name: "etcd election",
  interval: DEFAULT_TIMING.interval,
  timeout: ETCD_TIMEOUT,
  store: etcdStore,
  prepare: clientOfStore("etcd", { timeout: ETCD_TIMEOUT }),
};

const POSTGRES: Contender = {
  name: "Postgres advisory lock",
  ...DEFAULT_TIMING,
  remark: "polls once per interval; a silent session keeps the lock until TCP keep-alive ends it after two hours",
  store: postgresStore,
  prepare: clientOfStore("postgres", DEFAULT_TIMING),
};

function inGo(program: "raft" | "memberlist", settings: object): Contender["prepare"] {
  return async ({ ports }) => {
    const folder = await goPrograms();
    return (index) => ({ program: `${folder}/${program}`, args: [JSON.stringify({ index, ports, ...settings })] });
  };
}

const RAFT: Contender = {
  name: "hashicorp/raft, default",
  interval: 100,
  timeout: 1000,
  remark: "in-memory storage",
  prepare: inGo("raft", { default: true }),
};

const QUICK_RAFT: Contender = {
  name: "hashicorp/raft",
  interval: 5,
  timeout: 50,
  remark: "in-memory storage",
  prepare: inGo("raft", { timeout: 50 }),
};

/** HashiCorp's implementation of SWIM and Lifeguard. */
export const MEMBERLIST: Contender = {
  name: "memberlist",
  ...DEFAULT_TIMING,
  remark: "has no election: the first live member counts as the leader, on each side of a partition",
  prepare: inGo("memberlist", { interval: DEFAULT_TIMING.interval }),
};

/** All contenders, in table order. */
export const CONTENDERS: readonly Contender[] = [
  ours(DEFAULT_TIMING, "Node"),
  ours(DEFAULT_TIMING, "Deno"),
  ours(FAST_TIMING, "Node"),
  ...WITNESSED,
  DEMOCRACY,
  REDLOCK,
  ETCD,
  POSTGRES,
  RAFT,
  QUICK_RAFT,
  MEMBERLIST,
];
