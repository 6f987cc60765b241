/**
 * Runs members as separate processes, so tests can kill, stop and block them individually.
 *
 * @module
 */

import { assert } from "@std/assert";
import { fileURLToPath } from "node:url";
import type { Options } from "../../../mod.ts";
import { freeAddresses } from "../../../support/harness/addresses.ts";
import { QUICK } from "../../../support/harness/members.ts";
import { until } from "../../../support/harness/waiting.ts";
import { NPM_IMPORTS } from "../../../support/base/process.ts";
import type { Line } from "./member.ts";
import { Child } from "../../../support/harness/child.ts";

const MEMBER = fileURLToPath(new URL("./member.ts", import.meta.url));

/** A member process and its output. */
export class MemberProcess extends Child {
  readonly id: string;
  /** `ip:port`. */
  readonly source: string;
  readonly lines: Line[] = [];

  constructor(options: Options & { readonly id: string; readonly source: string }) {
    const args = ["run", "-A", "--quiet", "--no-check", NPM_IMPORTS, MEMBER, JSON.stringify(options)];
    super([Deno.execPath(), ...args], { stderr: "inherit" });
    this.id = options.id;
    this.source = options.source;
  }

  protected override hear(line: string): void {
    this.lines.push(JSON.parse(line));
  }

  /** Returns the output lines of the given type. */
  said<Type extends Line["type"]>(type: Type): Extract<Line, { type: Type }>[] {
    return this.lines.filter((line): line is Extract<Line, { type: Type }> => line.type === type);
  }

  /** Returns the leader that the process last reported. */
  leader(): string | null {
    return this.said("leader").at(-1)?.id ?? null;
  }

  /** Waits until the process has printed `count` lines of the given type. */
  async hears(type: Line["type"], count = 1): Promise<void> {
    await until(`${this.id} says ${type}`, () => this.said(type).length >= count, 20_000);
  }

  order(line: string): void {
    void this.say(line);
  }

  /** Closes the member and resolves to the exit code. */
  async close(): Promise<number> {
    this.order("close");
    // An open standard input would keep the process alive.
    void this.closeInput();
    return (await this.overWithin(10_000)).code;
  }
}

/** Runs `test` with three member processes once they agree on a leader. The first member is the heaviest. */
export async function withProcesses(
  options: Partial<Options>,
  test: (members: [MemberProcess, MemberProcess, MemberProcess]) => Promise<void>,
): Promise<void> {
  const peers = await freeAddresses(3);
  const cluster = `test ${crypto.randomUUID()}`;
  const start = (index: number): MemberProcess =>
    new MemberProcess({
      ...QUICK,
      cluster,
      peers,
      source: peers[index] ?? "",
      id: `m${index}`,
      weight: 3 - index,
      ...options,
    });
  const members: [MemberProcess, MemberProcess, MemberProcess] = [start(0), start(1), start(2)];
  try {
    await until("all agree on a leader", () => {
      const leader = members[0].leader();
      return leader !== null && members.every((member) => member.leader() === leader);
    }, 30_000);
    await test(members);
  } finally {
    await Promise.all(members.map((member) => member.kill()));
  }
}

/**
 * Returns the periods in which two members both believed they led. Close all members first, so their output is
 * complete.
 */
export function overlaps(members: readonly MemberProcess[]): string[] {
  const tenures = members.flatMap((member) => member.said("led").map((led) => ({ id: member.id, ...led })));
  tenures.sort((one, other) => one.first - other.first);
  return tenures.flatMap((tenure, index) => {
    const before = tenures[index - 1];
    return before !== undefined && before.id !== tenure.id && before.last > tenure.first
      ? [`${before.id} until ${before.last}, ${tenure.id} from ${tenure.first}`]
      : [];
  });
}

/** The leader first, then the others. */
export function byOffice(members: readonly MemberProcess[]): [MemberProcess, MemberProcess, MemberProcess] {
  const id = members[0]?.leader();
  const [leader] = members.filter((member) => member.id === id);
  const [one, other] = members.filter((member) => member.id !== id);
  assert(leader !== undefined && one !== undefined && other !== undefined);
  return [leader, one, other];
}
