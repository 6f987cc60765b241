/**
 * The compared systems: packages from npm and Debian, and two programs built on the most popular Go libraries.
 *
 * @module
 */

import { pathToFileURL } from "node:url";
import { currentNpm } from "../../build_npm.ts";
import { capture, mustRun, NPM_IMPORTS, ROOT } from "../../harness/process.ts";
import { DEFAULT_TIMING, FAST_TIMING, type Timing } from "../../harness/stand.ts";
import { INSTALL, NPM } from "../../npm/runtimes.ts";
import { UnavailableError } from "../unavailable.ts";
import type { Contender, Program, Stand } from "./contender.ts";

const MEMBER = `${ROOT}/scripts/bench/peers/members/member.mjs`;
/** Cache directory for shared installs and builds. */
const KEPT = `${ROOT}/tmp/bench_peers`;
const PEER_PACKAGES = ["democracy@3.1.3", "redlock@5.0.0-beta.2", "ioredis@^5", "etcd3@^1", "pg@^8"];
/** Postgres refuses to run as root. */
const NOBODY = 65_534;

/** The names of this library's contenders start with this. */
export const OURS = "this library";

/** Memoizes an async function. */
function once<Result>(make: () => Promise<Result>): () => Promise<Result> {
  let made: Promise<Result> | undefined;
  return () => made ??= make();
}

const packages = once(async () => {
  await Deno.mkdir(KEPT, { recursive: true });
  const { ok, stderr } = await capture(NPM, [...INSTALL, "--ignore-scripts", "--prefix", KEPT, ...PEER_PACKAGES]);
  if (!ok) throw new UnavailableError(`npm could not install it: ${stderr.trim()}`);
  return `${KEPT}/package.json`;
});

const ownPackage = once(async () => {
  const folder = `${KEPT}/own`;
  await Deno.mkdir(folder, { recursive: true });
  await mustRun(NPM, [...INSTALL, "--prefix", folder, await currentNpm()]);
  return pathToFileURL(`${folder}/node_modules/@polis/democracy/dist/mod.js`).href;
});

const goPrograms = once(async () => {
  if (!await isThere("go")) throw new UnavailableError("Go is not installed");
  const args = ["build", "-o", `${KEPT}/`, "./raft", "./memberlist"];
  await Deno.mkdir(KEPT, { recursive: true });
  const { ok, stderr } = await capture("go", args, { cwd: `${ROOT}/scripts/bench/peers/go` });
  if (!ok) throw new UnavailableError(`Go could not build it: ${stderr.trim()}`);
  return KEPT;
});

async function isThere(program: string): Promise<boolean> {
  return (await capture(program, [program === "go" ? "version" : "--version"])).ok;
}

async function wantProgram(program: string): Promise<void> {
  if (!await isThere(program)) throw new UnavailableError(`${program} is not installed`);
}

function inNode(kind: string, settings: object): Program {
  return { program: "node", args: [MEMBER, kind, JSON.stringify(settings)] };
}

function inDeno(kind: string, settings: object): Program {
  const flags = ["--no-check", "--allow-all", NPM_IMPORTS];
  return { program: Deno.execPath(), args: ["run", "--quiet", ...flags, MEMBER, kind, JSON.stringify(settings)] };
}

const RUNTIMES = { Node: inNode, Deno: inDeno };

/** This library: the npm package in Node, or the sources in Deno. `resting` members never poll `isLeader()`. */
export function ours(settings: Timing & { readonly resting?: boolean }, runtime: keyof typeof RUNTIMES): Contender {
  return {
    name: `${OURS}, ${runtime}`,
    ...settings,
    async prepare({ ports }) {
      const module = runtime === "Node" ? await ownPackage() : pathToFileURL(`${ROOT}/mod.ts`).href;
      return (index) => RUNTIMES[runtime]("ours", { index, ports, ...settings, module });
    },
  };
}

/** democracy.js, the predecessor of this library. */
export const DEMOCRACY: Contender = {
  name: "democracy.js 3.1.3",
  ...DEFAULT_TIMING,
  remark: "it has no close(), so a stop is resign() followed by an exit",
  async prepare({ ports }) {
    const installed = await packages();
    return (index) => inNode("democracy", { index, ports, ...DEFAULT_TIMING, packages: installed });
  },
};

const REDLOCK: Contender = {
  name: "redlock, one Redis",
  ...DEFAULT_TIMING,
  remark: "polls once per interval; the lock lasts one timeout",
  async prepare({ ports: [port], folder, serve }) {
    await wantProgram("redis-server");
    const installed = await packages();
    await serve({
      program: "redis-server",
      args: ["--port", String(port), "--bind", "127.0.0.1", "--save", "", "--appendonly", "no", "--dir", folder],
    });
    return (index) => inNode("redlock", { index, port, ...DEFAULT_TIMING, packages: installed });
  },
};

/** etcd enforces a minimum session of two seconds. */
const ETCD_TIMEOUT = 2000;

const ETCD: Contender = {
  name: "etcd election",
  interval: DEFAULT_TIMING.interval,
  timeout: ETCD_TIMEOUT,
  async prepare({ ports: [client, peer], folder, serve }) {
    await wantProgram("etcd");
    const installed = await packages();
    const [own, other] = [`http://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
    await serve({
      program: "etcd",
      args: [
        ...["--data-dir", folder, "--listen-client-urls", own, "--advertise-client-urls", own],
        ...[
          "--listen-peer-urls",
          other,
          "--initial-advertise-peer-urls",
          other,
          "--initial-cluster",
          `default=${other}`,
        ],
      ],
    });
    return (index) => inNode("etcd", { index, port: client, timeout: ETCD_TIMEOUT, packages: installed });
  },
};

async function servePostgres({ ports: [port], folder, serve }: Stand): Promise<void> {
  const data = `${folder}/data`;
  await Deno.mkdir(data);
  const isRoot = Deno.uid() === 0;
  if (isRoot) {
    await Deno.chown(folder, NOBODY, NOBODY);
    await Deno.chown(data, NOBODY, NOBODY);
  }
  const humbly = (program: string, args: readonly string[]): Program =>
    isRoot
      ? { program: "setpriv", args: [`--reuid=${NOBODY}`, `--regid=${NOBODY}`, "--clear-groups", program, ...args] }
      : { program, args };
  const made = humbly("initdb", ["-D", data, "-U", "postgres", "--auth=trust", "--no-sync"]);
  await mustRun(made.program, made.args);
  const listening = ["-p", String(port), "-c", "listen_addresses=127.0.0.1", "-k", folder];
  await serve(humbly("postgres", ["-D", data, ...listening]));
}

const POSTGRES: Contender = {
  name: "Postgres advisory lock",
  ...DEFAULT_TIMING,
  remark: "polls once per interval; a silent session keeps the lock until TCP keep-alive ends it after two hours",
  async prepare(stand) {
    await wantProgram("initdb");
    const installed = await packages();
    await servePostgres(stand);
    return (index) => inNode("postgres", { index, port: stand.ports[0], ...DEFAULT_TIMING, packages: installed });
  },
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
  DEMOCRACY,
  REDLOCK,
  ETCD,
  POSTGRES,
  RAFT,
  QUICK_RAFT,
  MEMBERLIST,
];
