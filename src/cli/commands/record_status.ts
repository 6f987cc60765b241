/**
 * `democracy status --witness`: prints the records of the voters and the jobs, without joining.
 *
 * @module
 */

import { JobError } from "../../base/errors.ts";
import { readVotersText } from "../../contracts/store_calls.ts";
import type { RecordedSet, WitnessRecord } from "../../core/message/record.ts";
import type { Witness } from "../../contracts/witness.ts";
import { readJobs } from "../../jobs/admin/listing.ts";
import type { JobStatus } from "../../jobs/status.ts";
import { sidecarJobOf } from "../../sidecar/jobs.ts";
import { parseRecord } from "../../wire/record_text.ts";
import { jobLines } from "../output/job_lines.ts";
import type { ValuesOf } from "../settings/setting.ts";
import type { Environment, STATUS_SETTINGS } from "../settings/settings.ts";
import { UNAVAILABLE, UNREADABLE } from "../errors/exit_codes.ts";
import { complain, say } from "../output/terminal.ts";
import { nearbyPids } from "../witness/nearby_pids.ts";
import { openOutside } from "../witness/outside_store.ts";

/** The exit code when no voters are recorded, unless the store holds only jobs. */
const VOTERLESS = 3;
const ASK_MEMBERS = 'the record does not say whether they run, or who leads; "democracy members" asks them';

/** A voter as it is shown. */
interface ShownVoter {
  readonly source: string;
  readonly boot: string;
  /**
   * The voter's pid, or null unless it runs on this host and has registered in the local directory of
   * `--witness-directory`.
   */
  readonly pid: number | null;
  readonly ended: boolean;
}

/**
 * What is shown of the witness's record. It is built field by field, so that it can never include the encryption key
 * that the record may hold.
 */
interface Shown {
  readonly cluster: string;
  /** Null if there is no record. */
  readonly version: number | null;
  readonly notice: boolean;
  readonly voters: readonly ShownVoter[];
  /** Voters that are being replaced. Their votes still count until the change of voters is complete. */
  readonly outgoing: readonly ShownVoter[];
}

/** The recorded jobs, or the exit code if they cannot be read. */
interface Listing {
  readonly jobs?: readonly JobStatus[];
  readonly failure?: number;
}

/** Reads and prints the record; resolves with the exit code. */
export async function recordStatus(
  values: ValuesOf<typeof STATUS_SETTINGS>,
  environment: Environment,
): Promise<number> {
  const { cluster, witness: reader, close } = await openOutside(values, environment, "read");
  const { signal } = new AbortController();
  let text: string | undefined;
  let listing: Listing;
  try {
    text = await readVotersText(reader, cluster);
    listing = await listJobs(reader, cluster, signal);
  } catch (error) {
    complain(`Cannot read the witness: ${Object(error).message}`);
    return UNAVAILABLE;
  } finally {
    await close();
  }
  let shown: Shown;
  try {
    const record = text === undefined ? undefined : parseRecord(text, cluster).record;
    shown = shownOf(cluster, record, await nearbyPids(values, cluster));
  } catch (error) {
    complain(Object(error).message);
    return UNREADABLE;
  }
  const { jobs, failure } = listing;
  const hasOnlyJobs = shown.version === null && Boolean(jobs?.length);
  if (values.json === true) say(JSON.stringify({ ...shown, jobs: jobs?.map(sidecarJobOf) ?? null }));
  else say(...hasOnlyJobs ? [] : linesOf(shown), ...jobLines(jobs ?? [], Date.now()));
  return failure ?? (shown.voters.length === 0 && !hasOnlyJobs ? VOTERLESS : 0);
}

/** Never rejects, so that the voters are shown even if the jobs cannot be. */
async function listJobs(reader: Witness, cluster: string, signal: AbortSignal): Promise<Listing> {
  try {
    return { jobs: await readJobs(reader, cluster, signal) };
  } catch (error) {
    complain(error instanceof JobError ? error.message : `Cannot read the jobs: ${Object(error).message}`);
    return { failure: error instanceof JobError ? UNREADABLE : UNAVAILABLE };
  }
}

function shownOf(cluster: string, record: WitnessRecord | undefined, pids: ReadonlyMap<string, number>): Shown {
  const { version, notice = false, sets = [], ended = [] }: Partial<WitnessRecord> = record ?? {};
  const votersOf = (some: readonly RecordedSet[]): ShownVoter[] => {
    const byBoot = new Map(some.flatMap(({ voters }) => voters.map((voter) => [voter.boot, voter])));
    return [...byBoot.values()].map(({ address, boot, place }) => ({
      source: address,
      boot,
      pid: pids.get(place) ?? null,
      ended: ended.includes(boot),
    }));
  };
  const voters = votersOf(sets.slice(-1));
  const outgoing = votersOf(sets.slice(0, -1)).filter(({ boot }) => !voters.some((voter) => voter.boot === boot));
  return { cluster, version: version ?? null, notice, voters, outgoing };
}

function linesOf({ cluster, version, notice, voters, outgoing }: Shown): string[] {
  const name = JSON.stringify(cluster);
  if (version === null) return [`no record for the cluster ${name}: no member has written one, or it has another name`];
  const title = `version ${version} of the record for the cluster ${name}`;
  if (voters.length === 0) return [`${title} is blank: a running member becomes a voter after one outage`];
  const line = (role: string) => ({ source, boot, pid, ended }: ShownVoter): string =>
    `  ${role}  ${source}${pid === null ? "" : `  pid ${pid} on this host`}  boot ${boot}${ended ? "  ended" : ""}`;
  return [
    title,
    ...voters.map(line("voter")),
    ...outgoing.map(line("outgoing")),
    ...notice ? ["notice: most voters are silent, and are replaced after one outage unless they return"] : [],
    ...voters.every(({ ended }) => ended) ? [] : [ASK_MEMBERS],
  ];
}
