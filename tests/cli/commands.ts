/** Starts commands that end with their test. */

import { Command } from "../../support/harness/command.ts";
import { until } from "../../support/harness/waiting.ts";

/** Several runs of `democracy` with the same variables. Disposing of it kills them, and waits for their children. */
export class Commands implements AsyncDisposable {
  readonly all: Command[] = [];
  readonly #environment: Readonly<Record<string, string>>;

  constructor(environment: Readonly<Record<string, string>>) {
    this.#environment = environment;
  }

  /** Everything that they have printed. */
  get output(): string {
    return this.all.map(({ stdout, stderr }) => stdout + stderr).join("\n");
  }

  start(...args: string[]): Command {
    this.all.push(new Command(args, this.#environment));
    return this.all.at(-1)!;
  }

  async run(...args: string[]): Promise<{ code: number | null; stdout: string; stderr: string }> {
    const command = this.start(...args);
    return { code: (await command.ended).code, ...command.output };
  }

  /** Waits until `find` returns something. A failure shows the output. */
  async until<Found>(what: string, find: () => Found | undefined | false): Promise<Found> {
    let found: Found | undefined | false;
    await until(what, () => Boolean(found = find()), 60_000).catch((cause) => {
      throw new Error(`${cause.message}:\n${this.output}`);
    });
    return found as Found;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.all.map((command) => command.kill().then(() => command.ended)));
  }
}

/** The latest event of this type that a member has printed. */
export function eventOf(command: Command, type: string): Record<string, unknown> | undefined {
  return command.events().findLast((event) => event.type === type);
}

/** Fetches a page from a sidecar. */
export async function pageOf(sidecar: Command, path: string): Promise<string> {
  return await (await fetch(`${/serving (\S+)/u.exec(sidecar.stderr)![1]}${path}`)).text();
}
