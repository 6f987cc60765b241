/**
 * The page of one member: the cluster as that member sees it.
 *
 * @module
 */

import { clearInterval, setInterval } from "node:timers";
import type { LeaderInfo } from "../core/effect.ts";
import type { Democracy } from "../api/democracy.ts";
import { type LifecycleEvents, onEach } from "../host/events/events.ts";
import type { NodeInfo } from "../host/roster.ts";
import { jobsOf } from "../jobs/status.ts";
import { Chronicle } from "./chronicle.ts";
import type { Change } from "./page/change.ts";
import { pageResponse } from "./respond.ts";

/** Options for a {@linkcode MemberPage}. */
export interface MemberPageOptions {
  readonly democracy: Democracy;
  readonly cluster: string;
  /** The member's own `timeout`, in ms. */
  readonly timeout: number;
  /**
   * Whether the stream of changes includes the member's jobs. The sidecar sets this. It is off by default, because an
   * application may have thousands of jobs.
   */
  readonly streamsJobs?: boolean;
}

/** How often the member is polled for its lease and heartbeats, in ms. No events announce changes of those. */
const LOOK = 250;

type Note = Extract<Change, { kind: "note" }>;

/**
 * Watches a member and serves its page. History is retained for later visitors. While no page is open, this costs only
 * a little memory.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { local } from "@polis/democracy/witness";
 * import { MemberPage } from "./member_page.ts";
 *
 * await using democracy = new Democracy(local("catalog"));
 * const page = new MemberPage({ democracy, cluster: "catalog", timeout: 1000 });
 * const response = page.respond("", "127.0.0.1");
 * console.log(response?.headers.get("content-type"));
 * page.stop();
 * ```
 */
export class MemberPage {
  readonly #democracy: Democracy;
  readonly #chronicle: Chronicle;
  readonly #stopListening: () => void;
  readonly #timer: ReturnType<typeof setInterval>;
  /**
   * What was last published about each member, as JSON, by id. Like the four fields below, it serves to publish only
   * what has changed.
   */
  readonly #known = new Map<string, string>();
  readonly #elections = new Map<string, string>();
  #why: string | null = null;
  #witness = "";
  /** The jobs as last published, in JSON. Undefined if `streamsJobs` is off. */
  #jobs: string | undefined;
  #isAway = false;
  #leader: (LeaderInfo & { readonly from: number }) | null = null;
  #packets = { sent: 0, received: 0 };

  /** Starts watching the member. */
  constructor({ democracy, cluster, timeout, streamsJobs }: MemberPageOptions) {
    this.#democracy = democracy;
    if (streamsJobs) this.#jobs = "[]";
    const detail = `as ${democracy.id} sees it`;
    this.#chronicle = new Chronicle({ title: cluster, detail, timeout, exclusive: true, observer: democracy.id });
    this.#stopListening = onEach(democracy, {
      added: ({ id }) => this.#note(id, "is reachable", "plain"),
      updated: () => this.#look(),
      removed: ({ id }) => this.#note(id, "is no longer reachable", "bad"),
      leader: (leader) => this.#change(leader),
      elected: ({ id, token }) => this.#note(id, `was elected, token ${token}`, "good"),
      resigned: ({ id, reason }) => this.#note(id, `resigned: ${reason}`, "bad"),
      // `onEach` wants an entry for every event. The page shows nothing for the event `error`, so it has no handler.
      error: undefined,
    });
    this.#timer = setInterval(() => this.#poll(), LOOK);
    this.#timer.unref();
    this.#look();
  }

  /**
   * Serves a page asset or the change stream. `name` is relative to the page's path. Returns undefined for unknown
   * names.
   */
  respond(name: string, client: string): Response | undefined {
    if (name !== "changes") return pageResponse(name, "member");
    this.#look();
    return this.#chronicle.respond(client);
  }

  /** Stops watching and disconnects all readers. */
  stop(): void {
    this.#stopListening();
    clearInterval(this.#timer);
    this.#chronicle.close();
  }

  #change(leader: LifecycleEvents["leader"]): void {
    if (leader === null) this.#note("", "nobody leads", "bad");
    else if (leader.id === this.#democracy.id) this.#look();
    else this.#note(leader.id, `leads, token ${leader.token}`, "good");
  }

  #note(id: string, text: string, tone: Note["tone"]): void {
    this.#look([{ kind: "note", at: Date.now(), id, text, tone }]);
  }

  /**
   * Looks for changes while a page is open. With no page open, it does so only when the witness has become unreachable
   * or reachable again, so that a later visitor finds the outage in the log.
   */
  #poll(): void {
    const { isAway = false } = this.#democracy.quorum().witness ?? {};
    if (this.#chronicle.readers > 0 || isAway !== this.#isAway) this.#look();
  }

  /** Publishes what has changed since the last call, followed by the lines for the log in `notes`. */
  #look(notes: readonly Note[] = []): void {
    const at = Date.now();
    const changes = [
      this.#members(at),
      this.#lead(at),
      this.#reasons(at),
      this.#contact(at),
      this.#named(at),
      this.#declared(at),
      notes,
    ].flat();
    if (changes.length > 0) this.#chronicle.tell(changes);
  }

  #members(at: number): Change[] {
    const changes: Change[] = [];
    const nodes = this.#democracy.nodes();
    for (const id of this.#known.keys()) {
      if (Object.hasOwn(nodes, id)) continue;
      this.#known.delete(id);
      changes.push({ kind: "phase", at, id, phase: "gone" });
    }
    for (const { id, weight, source, eligible, metadata } of Object.values(nodes)) {
      const member = { weight, source, eligible, ...(metadata && { metadata: JSON.stringify(metadata) }) };
      const facts = JSON.stringify(member);
      const known = this.#known.get(id);
      if (known !== facts) changes.push({ kind: "member", at, id, ...member });
      if (known === undefined) changes.push({ kind: "phase", at, id, phase: "up" });
      this.#known.set(id, facts);
    }
    return [...changes, ...this.#beats(at, Object.values(nodes))];
  }

  /**
   * Returns a `beat`, which the page draws as a pulse, for each member that seems to have sent a heartbeat. This is an
   * approximation: packets are not counted per peer, so any received packet counts for all peers. Every listed peer has
   * at least been heard within `timeout`.
   */
  #beats(at: number, nodes: readonly NodeInfo[]): Change[] {
    const { sent, received } = this.#democracy.stats();
    const before = this.#packets;
    this.#packets = { sent, received };
    return nodes.filter(({ self }) => self ? sent > before.sent : received > before.received)
      .map(({ id }) => ({ kind: "beat", at, id }));
  }

  /** Returns changes for named elections whose leader has changed. */
  #named(at: number): Change[] {
    const changes: Change[] = [];
    const elections = this.#democracy.elections();
    for (const id of new Set([...Object.keys(elections), ...this.#elections.keys()])) {
      const lead = elections[id];
      const isIdle = lead === undefined;
      const [leader, token] = [lead?.id ?? null, lead?.token ?? null];
      const facts = `${leader} ${token} ${isIdle}`;
      if (this.#elections.get(id) === facts) continue;
      this.#elections.set(id, facts);
      changes.push({ kind: "election", at, id, leader, token, ...(isIdle && { isIdle }) });
    }
    return changes;
  }

  /** Returns a change with all of the member's jobs, if any job has changed since the last call. */
  #declared(at: number): Change[] {
    if (this.#jobs === undefined) return [];
    const jobs = jobsOf(this.#democracy);
    const facts = JSON.stringify(jobs);
    if (facts === this.#jobs) return [];
    this.#jobs = facts;
    return [{ kind: "jobs", at, id: this.#democracy.id, jobs }];
  }

  /**
   * Returns a change if the explanation of why nobody leads has changed. That text contains durations, so it also
   * changes as time passes.
   */
  #reasons(at: number): Change[] {
    const { id } = this.#democracy;
    const { why: text } = this.#democracy.quorum();
    if (text === this.#why) return [];
    this.#why = text;
    return [{ kind: "why", at, id, text }];
  }

  /**
   * Returns a change if the state of the witness or of its voters has changed, and a line for the log when an outage
   * begins or ends. The witness's fields `waitsFor` and `waitsUntil` are left out, because the text from `#reasons`
   * describes that wait.
   */
  #contact(at: number): Change[] {
    const { id } = this.#democracy;
    const { witness, voters: all } = this.#democracy.quorum();
    if (witness === undefined) return [];
    const { isAway, error, lastContact, lastsUntil, outageReason } = witness;
    const voters = all.map(({ id, source, state }) => ({ name: id ?? source, state }));
    const report = { voters, isAway, error, lastContact, lastsUntil, outageReason };
    const facts = JSON.stringify(report);
    if (facts === this.#witness) return [];
    const changes: Change[] = [{ kind: "witness", at, id, ...report }];
    if (isAway !== this.#isAway) {
      const text = isAway ? `cannot use the witness: ${error ?? "it does not answer"}` : "reaches the witness again";
      changes.push({ kind: "note", at, id, text, tone: isAway ? "bad" : "good" });
    }
    this.#witness = facts;
    this.#isAway = isAway;
    return changes;
  }

  #lead(at: number): Change[] {
    const democracy = this.#democracy;
    const leader = democracy.leader();
    const before = this.#leader;
    const same = leader?.id === before?.id && leader?.token === before?.token;
    const changes: Change[] = [];
    if (!same) {
      if (before !== null) changes.push({ kind: "yield", at, id: before.id });
      changes.push({ kind: "follow", at, id: democracy.id, leader: leader?.id ?? null });
      this.#leader = leader === null ? null : { ...leader, from: at };
    }
    const now = this.#leader;
    if (now === null) return changes;
    const own = now.id === democracy.id;
    // Only the leader knows its lease deadline. So report this member's own lease at every poll, and a peer's
    // leadership only when it begins.
    if (!same || own) {
      changes.push({
        kind: "lead",
        at,
        id: now.id,
        token: now.token,
        from: now.from,
        until: own ? at + democracy.remaining() : null,
      });
    }
    return changes;
  }
}
