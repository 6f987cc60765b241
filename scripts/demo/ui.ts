/**
 * `deno task demo --ui`: shows the cluster on a page with buttons that inject faults.
 *
 * @module
 */

import { Chronicle } from "../../src/ui/chronicle.ts";
import type { Change } from "../../src/ui/page/change.ts";
import { parting, Relay } from "../../support/harness/relay.ts";
import { servePage } from "../../support/harness/serve_page.ts";
import { type ClusterSettings, ProcessCluster } from "../../support/harness/process_cluster.ts";
import { isMemberAction, PageActs } from "./page_acts.ts";
import { PageFeed } from "./page_feed.ts";

/** Polling interval in ms. */
const LOOK = 100;
/** Maximum request length in characters, which is more than any button sends. */
const MAX_REQUEST_LENGTH = 1000;

/** A running demo. */
export interface PageDemo {
  readonly url: string;
  /** Stops the server and all processes. Resolves with whether all exited cleanly. */
  close(): Promise<boolean>;
}

class Performance {
  readonly #cluster: ProcessCluster;
  readonly #relay: Relay;
  readonly #acts: PageActs;
  readonly #feed: PageFeed;
  readonly #chronicle: Chronicle;
  readonly #beats = new Set<number>();
  readonly #timer: ReturnType<typeof setInterval>;

  constructor(cluster: ProcessCluster, relay: Relay) {
    this.#cluster = cluster;
    this.#relay = relay;
    const { interval, timeout, stallTimeout, count } = cluster.settings;
    const detail = `${count} processes on this machine, a heartbeat every ${interval} ms, ` +
      `a lease of ${timeout} ms, stallTimeout ${stallTimeout} ms`;
    this.#chronicle = new Chronicle(
      { title: "Democracy: the demo", detail, timeout, exclusive: true, observer: null },
      () => cluster.clock.now(),
    );
    this.#feed = new PageFeed(cluster);
    this.#acts = new PageActs(cluster, ({ id }, error) => this.#note(id, String(error), "bad"));
    relay.passes = (from, to) => {
      this.#beats.add(from);
      return this.#passes(from, to);
    };
    this.#chronicle.tell(this.#feed.begin(cluster.clock.now()));
    this.#timer = setInterval(() => this.#look(), LOOK);
  }

  async answer(name: string, request: Request): Promise<Response | undefined> {
    if (name === "changes" && request.method === "GET") return this.#chronicle.respond("this machine");
    if (name === "act" && request.method === "POST") return await this.#act(request);
    return undefined;
  }

  async close(): Promise<boolean> {
    clearInterval(this.#timer);
    this.#chronicle.close();
    const ended = await this.#cluster.end();
    await this.#relay.close();
    return ended;
  }

  #passes(from: number, to: number): boolean {
    return parting(this.#acts.apart)(from, to);
  }

  async #act(request: Request): Promise<Response> {
    const text = await request.text();
    const { id, action } = text.length > MAX_REQUEST_LENGTH ? { id: null, action: null } : read(text);
    if (typeof id !== "string" || !isMemberAction(action)) return new Response("No such button", { status: 400 });
    try {
      const done = this.#acts.do(id, action);
      this.#note(id, done, "plain");
      if (action === "part" || action === "rejoin") {
        this.#chronicle.tell([{ kind: "apart", at: this.#cluster.clock.now(), id, apart: action === "part" }]);
      }
    } catch (error) {
      return new Response(error instanceof Error ? error.message : String(error), { status: 409 });
    }
    this.#look();
    return new Response(null, { status: 204 });
  }

  #note(id: string, text: string, tone: "plain" | "bad"): void {
    this.#chronicle.tell([{ kind: "note", at: this.#cluster.clock.now(), id, text, tone }]);
  }

  #look(): void {
    const at = this.#cluster.clock.now();
    const beats = [...this.#beats].map((place): Change => ({
      kind: "beat",
      at,
      id: this.#cluster.members[place]?.id ?? "",
    }));
    this.#beats.clear();
    const changes = [...this.#feed.look(at, (from, to) => this.#passes(from, to)), ...beats];
    if (changes.length > 0) this.#chronicle.tell(changes);
  }
}

function read(text: string): { readonly id: unknown; readonly action: unknown } {
  try {
    const { id, action } = JSON.parse(text);
    return { id, action };
  } catch {
    return { id: null, action: null };
  }
}

/** Starts the processes and the page; the members join once the page can be seen. */
export async function startPageDemo(settings: ClusterSettings, port: number): Promise<PageDemo> {
  const relay = new Relay();
  const cluster = await ProcessCluster.start({ ...settings, relay: (bound) => relay.open(bound) });
  const performance = new Performance(cluster, relay);
  try {
    const server = servePage("demo", port, (name, request) => performance.answer(name, request));
    await cluster.joinAll();
    return {
      url: server.url,
      async close(): Promise<boolean> {
        const ended = await performance.close();
        await server.close();
        return ended;
      },
    };
  } catch (error) {
    await performance.close();
    throw error;
  }
}
