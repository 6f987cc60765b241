/**
 * The top of the page, which says whether anything is wrong.
 *
 * @module
 */

import { UNDECLARED_HINT } from "../../jobs/rules/attention.ts";
import { shortList } from "../../base/short_list.ts";
import type { Fault, Overview } from "./overview.ts";
import type { Scene } from "./trace.ts";
import { formatTime } from "./words.ts";

/** Everything that the page knows, from which the verdict is derived. */
export interface Findings {
  /** The server's report on the jobs. Undefined until the server has answered. */
  readonly overview: Overview | undefined;
  /** Whether the server has stopped answering, in which case the other fields are out of date. */
  readonly isLost: boolean;
  /** The current members and leaders. Undefined if the stream is silent, or if the server only reads the store. */
  readonly scene?: Pick<Scene, "leaders" | "members">;
  /** For how long nobody has led, and why. */
  readonly vacancy?: string;
  /** Whether the stream of changes is silent. That may be a proxy's doing, and says nothing about the jobs. */
  readonly isSilent?: boolean;
  readonly isWitnessAway?: boolean;
}

export interface Verdict {
  readonly tone: "good" | "bad" | "plain";
  readonly title: string;
  /** Further lines that explain the problems in the title. A problem that needs no explanation has no line. */
  readonly details: readonly string[];
  readonly summary: string;
}

interface Problem {
  readonly brief: string;
  readonly detail?: string;
}

const FAULT_LABELS: Readonly<Record<Fault, string>> = {
  hung: "Still running past the next firing",
  overdue: "Due, and not begun",
  failing: "The latest run or firing has failed",
};

function amount(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** Lists the first few of `count` jobs or elections. */
function namesOf({ count, names }: { readonly count: number; readonly names: readonly string[] }): string {
  return shortList(names, names.length, String, count);
}

function clusterProblems({ scene, vacancy, isWitnessAway }: Findings): Problem[] {
  const problems: Problem[] = [];
  const leaders = scene?.leaders.length ?? 1;
  if (leaders === 0) problems.push({ brief: "nobody leads", detail: vacancy });
  if (leaders > 1) problems.push({ brief: `${leaders} members lead at once` });
  if (isWitnessAway) problems.push({ brief: "the witness is away" });
  return problems;
}

function overviewProblems({ error, faults, undone, absent, isWorkFailing }: Overview): Problem[] {
  const are = (count: number, noun: string): string => `${amount(count, noun)} ${count === 1 ? "is" : "are"}`;
  const problems: Problem[] = error === null ? [] : [{ brief: "the store cannot be read", detail: error }];
  if (absent.length > 0) {
    problems.push({ brief: `${are(absent.length, "voter")} away`, detail: `Not voting: ${absent.join(", ")}` });
  }
  if (isWorkFailing) {
    const detail = "The work of an election or a shard has failed for minutes. This member's log says which, and why";
    problems.push({ brief: "work keeps failing", detail });
  }
  for (const { fault, count, names } of faults) {
    const hint = fault === "overdue" ? `\n${UNDECLARED_HINT}` : "";
    problems.push({
      brief: `${are(count, "job")} ${fault}`,
      detail: `${FAULT_LABELS[fault]}: ${namesOf({ count, names })}${hint}`,
    });
  }
  if (undone.firings > 0) {
    problems.push({
      brief: `${are(undone.firings, "firing")} undone`,
      detail: `Given up: ${namesOf(undone)}. Retry, or run "democracy jobs dismiss NAME"`,
    });
  }
  return problems;
}

/** Returns the verdict of a member that has found no problem. */
function memberVerdict(overview: Overview, scene: Findings["scene"]): Omit<Verdict, "summary"> {
  const { vacant, hasWorkFailed, isBystander } = overview;
  if (vacant !== undefined) {
    // The tone is neutral, because the candidates may be cordoned or gathering on purpose.
    const details = [vacantLine(vacant), "Their work may be failing, or their members may be cordoned or gathering."];
    return { tone: "plain", title: `${amount(vacant.count, "election")} without a leader`, details };
  }
  // Work that takes a while to fail nearly always has a leader.
  if (hasWorkFailed) {
    return { tone: "plain", title: "Work has failed repeatedly", details: ["This member's log has the error."] };
  }
  if (!isBystander) return { tone: "good", title: "All is well", details: [] };
  const leader = scene?.leaders[0]?.track.id;
  const details = ["This member cannot tell whether work, elections or shards fail on other members."];
  return { tone: "plain", title: leader === undefined ? "Who leads is unknown" : `${leader} leads`, details };
}

function vacantLine(vacant: NonNullable<Overview["vacant"]>): string {
  return `Without a leader: ${namesOf(vacant)}`;
}

function summaryOf({ scene, overview, isSilent }: Findings): string {
  const parts = isSilent ? ["No news of the members"] : [];
  if (scene !== undefined) {
    parts.push(amount(scene.members.filter(({ phase }) => phase !== "gone").length, "member"));
    if (scene.leaders.length === 1) parts.push(`led by ${scene.leaders[0]?.track.id}`);
  }
  if (overview?.voters?.length) parts.push(`recorded voters: ${overview.voters.join(", ")}`);
  if (overview?.total) parts.push(amount(overview.total, "job"));
  if (overview?.paused) parts.push(`${overview.paused} paused`);
  return parts.join(" · ");
}

/**
 * Returns the headline and details for the top of the page. It says that all is well only if the server has answered
 * and reported no problem, and never merely because nothing is known.
 */
export function verdictOf(findings: Findings): Verdict {
  const { overview, isLost, isSilent } = findings;
  if (isLost) {
    const details = ["What follows may be out of date. If your login has expired, reload the page."];
    return { tone: "bad", title: "The server does not answer", details, summary: "" };
  }
  const summary = summaryOf(findings);
  const problems = [...clusterProblems(findings), ...overview === undefined ? [] : overviewProblems(overview)];
  if (problems.length > 0) {
    const title = problems.map(({ brief }) => brief).join(", ").replace(/^./u, (letter) => letter.toUpperCase());
    const details = problems.flatMap(({ detail }) => detail ?? []);
    if (overview?.vacant !== undefined) details.push(vacantLine(overview.vacant));
    return { tone: "bad", title, details, summary };
  }
  if (isSilent) {
    // The report is dated, because the next request may be waiting for a blocked server.
    const jobs = overview?.total ? ` · all jobs were well at ${formatTime(overview.now, "wall")}` : "";
    return { tone: "plain", title: "Who leads is unknown", details: [], summary: summary + jobs };
  }
  if (overview === undefined) return { tone: "plain", title: "Looking…", details: [], summary };
  if (overview.voters === null) return { ...memberVerdict(overview, findings.scene), summary };
  if (overview.total > 0) return { tone: "good", title: "All jobs are well", details: [], summary };
  const details = overview.voters.length > 0
    ? []
    : ["Nor are any voters. Check the name of the cluster, and the store."];
  return { tone: "plain", title: "No jobs are recorded", details, summary };
}
