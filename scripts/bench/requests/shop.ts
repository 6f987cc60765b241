/**
 * A service whose replicas are real processes, with the npm package and the manual's drain.
 *
 * @module
 */

import { docBlock } from "../../../support/harness/doc_pages.ts";
import { freeAddresses } from "../../../support/harness/addresses.ts";
import { Child } from "../../../support/harness/child.ts";
import { installWith } from "../../../support/harness/packages.ts";
import { until } from "../../../support/harness/waiting.ts";
import { LOOPBACK_ONLY } from "../../../support/base/process.ts";
import { currentNpm } from "../../build_npm.ts";
import { Quota } from "../cpu_limit/quota.ts";

/** The kinds of server that can drain. "Node" is `node:http` alone. */
export const FORMS = ["Node", "Deno", "Express"] as const;
/** The ms after which a wait has failed. */
export const LIMIT = 90_000;
/** The size of a spread. */
export const SHARDS = 64;

/** A kind of server. "Hono" is a `fetch` handler behind `@hono/node-server`. */
export type Form = typeof FORMS[number] | "Hono" | "Bun";
/** A proxy of `proxy.mjs`. "fetch" is for Deno and Bun, and the others are for the form "Node". */
export type ProxyKind = "pipe" | "http-proxy-3" | "fetch";

const IMPORTS = `import { drain } from "@polis/democracy/http";
import { democracy, handle, serve } from "./replica.mjs";
import { place } from "./server.mjs";
`;

/** How the replicas of a service run. */
export interface Settings {
  readonly form: Form;
  /** The result of {@linkcode installShop}. */
  readonly folder: string;
  /** The program for the form "Bun". */
  readonly bun?: string;
  /** The IP address to listen on, in place of loopback. */
  readonly host?: string;
  readonly options?: { readonly timeout: number; readonly patience: number };
  readonly hold?: number;
  readonly hasDrain?: boolean;
  /** Leaves out the wrapper. */
  readonly isBare?: boolean;
  /** Uses the wrapper for shards. The end of a request's path names its shard. */
  readonly hasShards?: boolean;
  /** Calls `whileLeading`. */
  readonly hasWork?: boolean;
  readonly isEligible?: boolean;
  /** Runs a proxy to the address `target`, and no member. */
  readonly proxy?: { readonly kind: ProxyKind; readonly target: string };
  /** Each replica's CPU limit, from its start. */
  readonly millicores?: number;
  /** The command prefix that enters a network namespace. */
  readonly enter?: readonly string[];
}

/** One call of an order's handler, in Unix ms. */
interface Run {
  readonly id: string;
  readonly from: number;
  readonly to?: number;
}

/** Returns a temporary folder with the replicas' programs, Express and `packages`. It is removed at exit. */
export async function installShop(packages: readonly string[] = []): Promise<string> {
  const folder = await Deno.makeTempDir({ prefix: "shop-" });
  globalThis.addEventListener("unload", () => Deno.removeSync(folder, { recursive: true }));
  await installWith(folder, await currentNpm(), ["express", ...packages]);
  for (const file of ["proxy.mjs", "replica.mjs", "server.mjs"]) {
    await Deno.copyFile(new URL(file, import.meta.url), `${folder}/${file}`);
  }
  const programs = {
    "plain.mjs": "serve();",
    "drain.mjs": `const server = serve();\n${await printedDrain("js", "drain.mjs")}`,
    "drain.ts": (await printedDrain("ts", "drain.ts")).replace(/\{ port: \d+ \}/u, "place"),
  };
  for (const [file, text] of Object.entries(programs)) await Deno.writeTextFile(`${folder}/${file}`, IMPORTS + text);
  return folder;
}

async function printedDrain(language: string, file: string): Promise<string> {
  const drain = /^(?:let isDraining|const stopping)[^]*/mu.exec(await docBlock(language, `// ${file}`));
  if (drain === null) throw new Error(`The manual's ${file} has no line that starts with "const stopping"`);
  return drain[0];
}

/** One process, and what it has reported. */
export class Replica extends Child {
  readonly address: string;
  readonly begun: Run[] = [];
  readonly finished: Required<Run>[] = [];
  isReady = false;
  leads = false;
  leadCount = 0;

  constructor(settings: Settings, address: string, directory: string) {
    const { form, folder, bun = "bun", hasDrain, hasShards, proxy, enter = [] } = settings;
    const runtime = form === "Deno" ? [Deno.execPath(), "run", "--quiet", "-A"] : [form === "Bun" ? bun : "node"];
    const drain = form === "Deno" ? "drain.ts" : "drain.mjs";
    const program = proxy ? "proxy.mjs" : hasDrain ? drain : "plain.mjs";
    const argument = JSON.stringify({ ...settings, address, directory, shardCount: hasShards ? SHARDS : 0 });
    super([...enter, ...runtime, program, argument], { cwd: folder, env: LOOPBACK_ONLY });
    this.address = address;
  }

  protected override hear(line: string): void {
    const { run, isReady, leads } = JSON.parse(line);
    if (run !== undefined) (run.to === undefined ? this.begun : this.finished).push(run);
    if (isReady) this.isReady = true;
    if (leads) this.leadCount += 1;
    this.leads = leads ?? this.leads;
  }
}

/** One cluster. Disposal kills its replicas. */
export class Shop implements AsyncDisposable {
  /** Also those that have ended. */
  readonly replicas: Replica[] = [];
  readonly #settings: Settings;
  readonly #directory: string;
  readonly #stack = new AsyncDisposableStack();

  constructor(settings: Settings) {
    this.#settings = settings;
    this.#directory = Deno.makeTempDirSync({ dir: settings.folder });
  }

  /** Starts a replica, and waits until it listens. The first one also leads by then. */
  async add(changes: Partial<Settings> = {}): Promise<Replica> {
    const settings = { ...this.#settings, ...changes };
    const { millicores, host } = settings;
    const quota = millicores === undefined ? undefined : this.#stack.use(new Quota(millicores));
    const [free] = await freeAddresses(1);
    const address = host === undefined ? free! : `${host}:${free!.split(":")[1]}`;
    const replica = this.#stack.use(new Replica(settings, address, this.#directory));
    quota?.confine(replica.pid);
    this.replicas.push(replica);
    const isUp = (): boolean => replica.isReady && (replica.leads || this.replicas.length > 1);
    await until("a replica is ready", () => isUp() || replica.isOver, LIMIT, 20);
    if (replica.isOver) throw new Error(`A replica has ended at its start: ${replica.stderr}`);
    return replica;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}
