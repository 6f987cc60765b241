/**
 * One round of the footprint benchmark: a fresh process for each subject.
 *
 * @module
 */

import { freeAddresses } from "../../../../support/harness/addresses.ts";
import { readLines } from "../../../../support/harness/lines.ts";
import { ROOT } from "../../../../support/base/process.ts";

/** A probe's report. */
interface ProcessUsage {
  /** CPU time of all threads, in ms. */
  readonly cpu: number;
  /** Resident memory in MiB. */
  readonly memory: number;
  /** The part of it that no other process shares. Linux only. */
  readonly private?: number;
}

/** A process to measure. */
export interface Subject {
  /** The runtime's program and flags. */
  readonly command: readonly [string, ...string[]];
  readonly role: "idle" | "worker" | "leader" | "voters";
  /** The URL of the library's entry. */
  readonly library?: string;
}

/** The usage of a subject. A leader is alone at the `start`, and leads two voters when `steady`. */
export interface Sample {
  readonly start: ProcessUsage;
  readonly steady: ProcessUsage;
}

/** Maximum time for a process to start, in ms. */
const LAUNCH_TIMEOUT = 60_000;

/** Starts a probe and yields its two reports. The probe is killed when the iteration ends. */
async function* probe({ command, ...part }: Subject, stay: number, peers?: string[]): AsyncGenerator<ProcessUsage> {
  const [program, ...flags] = command;
  // These make an idle process load what the library would otherwise pay for.
  const { NODE_OPTIONS: _options, NODE_EXTRA_CA_CERTS: _certificates, ...env } = Deno.env.toObject();
  await using child = new Deno.Command(program, {
    args: [...flags, `${ROOT}/scripts/bench/cost/footprint/probe.mjs`, JSON.stringify({ ...part, peers, stay })],
    env,
    clearEnv: true,
    stdin: "null",
    stdout: "piped",
    signal: AbortSignal.timeout(stay + LAUNCH_TIMEOUT),
  }).spawn();
  for await (const line of readLines(child.stdout)) yield JSON.parse(line);
  throw new Error(`The role "${part.role}" in ${program} ended without a report`);
}

/** Starts the subjects one after another, and lets them stay for `stay` ms side by side. */
export async function playRound(subjects: readonly Subject[], stay: number): Promise<Sample[]> {
  const probes: AsyncGenerator<ProcessUsage>[] = [];
  const launch = async (...args: Parameters<typeof probe>) => {
    const reports = probe(...args);
    probes.push(reports);
    const first: ProcessUsage = (await reports.next()).value;
    return { first, reports };
  };
  try {
    const started = [];
    for (const subject of subjects) started.push({ subject, start: (await launch(subject, 0)).first });
    const staying = [];
    for (const { subject, start } of started) {
      const peers = subject.role === "leader" ? await freeAddresses(3) : undefined;
      if (peers !== undefined) await launch({ ...subject, role: "voters" }, stay + LAUNCH_TIMEOUT, peers);
      staying.push({ start, reports: (await launch(subject, stay, peers)).reports });
    }
    return await Promise.all(
      staying.map(async ({ start, reports }) => ({ start, steady: (await reports.next()).value })),
    );
  } finally {
    await Promise.all(probes.map((reports) => reports.return(undefined)));
  }
}
