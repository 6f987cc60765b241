/**
 * The top of the page, which says whether anything is wrong.
 *
 * @module
 */

import { unattendedHint } from "../../jobs/rules/attention.ts";
import { shortList } from "../../base/short_list.ts";
import { reasonOf } from "./job_words.ts";
import type { Fault, Names, Overview } from "./overview.ts";
import type { Scene } from "./trace.ts";
import { formatTime } from "./words.ts";

/** Everything that the page knows, from which the verdict is derived. */
export interface Findings {
  /** The server's report on the jobs. Undefined until the server has answered. */
  readonly overview: Overview | undefined;
  /** Whether the server has stopped answering, in which case the other fields are out of date. */
  readonly isLost: boolean;
  /** Whether the request for the jobs has gone unanswered for long, so that `overview` may be out of date. */
  readonly isStalled?: boolean;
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
  hung: "Running for longer than the time between firings",
  overdue: "Due, and not begun",
  failing: "Failed, and not succeeded since",
};

/** The most characters of a job's error at the top of the page. The job's row has the whole error. */
const REASON_LENGTH = 100;

function amount(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

function are(count: number, noun: string): string {
  return `${amount(count, noun)} ${count === 1 ? "is" : "are"}`;
}

/** Lists the first few of `count` jobs or elections. */
function namesOf({ count, names }: Names): string {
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

/** Returns the line below those that name the jobs with a fault, if there is one. */
function remarkOn(fault: Fault, { unattended, firstFailing }: Overview): string[] {
  if (fault === "overdue" && unattended.count > 0) return [unattendedHint(unattended.names, unattended.count)];
  if (fault !== "failing" || firstFailing === undefined) return [];
  const reason = [...reasonOf(firstFailing) ?? ""];
  const shown = reason.slice(0, REASON_LENGTH).join("") + (reason.length > REASON_LENGTH ? "…" : "");
  return shown === "" ? [] : [`${firstFailing.name}: ${shown}`];
}

function overviewProblems(overview: Overview): Problem[] {
  const { error, faults, undone, absent, isWorkFailing } = overview;
  const problems: Problem[] = error === null ? [] : [{ brief: "the store cannot be read", detail: error }];
  if (absent.length > 0) {
    problems.push({ brief: `${are(absent.length, "voter")} away`, detail: `Not voting: ${absent.join(", ")}` });
  }
  if (isWorkFailing) {
    const detail = "The work of an election or a shard has failed for minutes. This member's log says which, and why";
    problems.push({ brief: "work keeps failing", detail });
  }
  for (const { fault, count, names } of faults) {
    problems.push({
      brief: `${are(count, "job")} ${fault}`,
      detail: [`${FAULT_LABELS[fault]}: ${namesOf({ count, names })}`, ...remarkOn(fault, overview)].join("\n"),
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

function vacantLine(vacant: Names): string {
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
  const { overview, isLost, isSilent, isStalled } = findings;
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
  if (isStalled) {
    const details = [`The jobs were well at ${formatTime(overview.now, "wall")}. The server has not answered since.`];
    return { tone: "plain", title: "No news of the jobs", details, summary };
  }
  const verdict = overview.voters === null ? memberVerdict(overview, findings.scene) : storeVerdict(overview);
  const { catchingUp } = overview;
  if (verdict.tone !== "good" || catchingUp.count === 0) return { ...verdict, summary };
  // The tone is neutral, because a job whose runs are too slow never catches up.
  const details = [`Running, but behind schedule: ${namesOf(catchingUp)}`];
  return { tone: "plain", title: `${are(catchingUp.count, "job")} catching up`, details, summary };
}

/** Returns the verdict of a server without a member that has found no problem. */
function storeVerdict({ total, voters }: Overview): Omit<Verdict, "summary"> {
  if (total > 0) return { tone: "good", title: "All jobs are well", details: [] };
  const details = voters?.length ? [] : ["Nor are any voters. Check the name of the cluster, and the store."];
  return { tone: "plain", title: "No jobs are recorded", details };
}
