/**
 * A pod as a process, and what it has done when.
 *
 * @module
 */

import { readLines } from "../../harness/lines.ts";
import { sendSignal } from "../../base/signals.ts";
import { ownDescendants } from "../../base/descendants.ts";
import type { Template } from "./templates.ts";

/** A time in which a pod did something, in Unix ms. */
export interface Span {
  readonly pod: string;
  /** `process`, `ready`, `lead`, or a word of the application. */
  readonly what: string;
  readonly from: number;
  /** Infinity while it lasts. */
  to: number;
}

/** Returns a description of each time that is both in one of `these` and in one of `those`. */
export function overlaps(these: readonly Span[], those: readonly Span[]): string[] {
  return these.flatMap((one) =>
    those.flatMap((other) => {
      const ms = Math.min(one.to, other.to, Date.now()) - Math.max(one.from, other.from);
      return one !== other && ms > 0 ? `${one.what} of ${one.pod} and ${other.what} of ${other.pod}, for ${ms} ms` : [];
    })
  );
}

/** Where a pod runs. */
export interface Placement {
  readonly node: string;
  readonly zone: string;
}

/** One container. It restarts at once whenever it ends by itself, without a kubelet's backoff. */
export class Pod {
  readonly uid: string = crypto.randomUUID();
  readonly spans: Span[] = [];
  readonly log: string[] = [];
  isTerminating = false;
  #child: Deno.ChildProcess | undefined;
  #ended: Promise<void> = Promise.resolve();
  #frozenAt = Infinity;
  #restarts = true;

  constructor(readonly template: Template, readonly name: string, readonly ip: string, readonly placement: Placement) {}

  /** Whether its readiness probe passes now. */
  get isReady(): boolean {
    return this.does("ready");
  }

  /** Whether it does that now. */
  does(what: string): boolean {
    return this.spans.some((span) => span.what === what && span.to === Infinity);
  }

  start(): void {
    this.#ended = this.#keepRunning();
  }

  /** Kills the container, which then restarts. */
  crash(): void {
    this.#signal("SIGKILL");
  }

  /** Makes it silent for good, as on a lost node. The port of a killed process would answer with ICMP. */
  freeze(): void {
    this.#signal("SIGSTOP");
    this.#frozenAt = Date.now();
    this.#end(this.#frozenAt);
  }

  async stop(signal: Deno.Signal): Promise<void> {
    this.#restarts = false;
    this.#signal(signal);
    await this.#ended;
  }

  #signal(signal: Deno.Signal): void {
    if (this.#child !== undefined) sendSignal(this.#child, signal);
  }

  async #keepRunning(): Promise<void> {
    const [program = "", ...args] = this.template.command;
    const identity = { POD_NAME: this.name, POD_IP: this.ip, POD_UID: this.uid, NODE_NAME: this.placement.node };
    while (this.#restarts) {
      this.#begin(Date.now(), "process");
      const child = this.#child = new Deno.Command(program, {
        args,
        clearEnv: true,
        env: { PATH: Deno.env.get("PATH") ?? "", ...ownDescendants(), ...identity, ...this.template.env },
        // Linux then schedules it apart from the others, like a container.
        detached: true,
        stdin: "null",
        stdout: "piped",
        stderr: "piped",
      }).spawn();
      await Promise.all([this.#read(child.stdout), this.#read(child.stderr), child.status]);
      this.#end(Date.now());
    }
  }

  async #read(stream: ReadableStream<Uint8Array>): Promise<void> {
    for await (const line of readLines(stream)) {
      this.log.push(`${new Date().toISOString()} ${this.name}: ${line}`);
      const [, at, event, what = ""] = /^(\d+) (\w+) ?(.*)$/u.exec(line) ?? [];
      if (event === "begins") this.#begin(Number(at), what);
      if (event === "ends") this.#end(Number(at), what);
    }
  }

  #begin(from: number, what: string): void {
    this.spans.push({ pod: this.name, what, from, to: this.#frozenAt });
  }

  /** Without `what`, everything ends. */
  #end(at: number, what?: string): void {
    for (const span of this.spans) {
      if (what === undefined || span.what === what) span.to = Math.min(span.to, at);
    }
  }
}
