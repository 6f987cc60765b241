/**
 * The loop's side of the elections: the views that show the application whether it leads, and the gates that withhold
 * a leadership until its token is minted.
 *
 * @module
 */

import type { Effect } from "../core/effect.ts";
import type { ElectionEvent, InputEvent } from "../core/input.ts";
import { LeaseView, SharedLeases } from "../ipc/lease_view.ts";
import type { MintGate } from "./mint_gate.ts";
import type { ElectionCommand, LoopCommand } from "../ipc/protocol.ts";

type Lead = Extract<Effect, { kind: "lead" }>;
type Lease = Extract<Effect, { kind: "lease" }>;

interface Entry {
  readonly view: LeaseView;
  readonly gate: MintGate | undefined;
  /** The lease that `view` refers to. Undefined unless this member leads the election. */
  lease?: Published;
}

/** The latest published deadline of one lease, on the loop's clock. */
interface Published {
  readonly generation: number;
  deadline: number;
}

/** The elections that this member stands in. The name `undefined` means the default election. */
export class Leads {
  readonly #leases: SharedLeases;
  readonly #entries = new Map<string | undefined, Entry>();
  readonly #makeGate: ((election: string | undefined) => MintGate) | undefined;
  /** The published leases, indexed by their slot in `#leases`. */
  readonly #published: Published[] = [];
  /** Whether any lead has got an earlier deadline since the last call of `takeShortened`. */
  #isShortened = false;

  readonly #run: (event: InputEvent) => void;
  /** Commands queued until the core has its peers, which must be its first input. */
  #early: ElectionCommand[] | undefined = [];

  /** `run` passes an event to the core. `makeGate` is undefined unless tokens are minted externally. */
  constructor(
    { leases, view }: Pick<Extract<LoopCommand, { type: "start" }>, "leases" | "view">,
    run: (event: InputEvent) => void,
    makeGate: ((election: string | undefined) => MintGate) | undefined,
  ) {
    this.#leases = new SharedLeases(leases);
    this.#run = run;
    this.#makeGate = makeGate;
    this.#add(undefined, view);
  }

  #add(election: string | undefined, view: SharedArrayBuffer): void {
    this.#entries.set(election, { view: new LeaseView(this.#leases, view), gate: this.#makeGate?.(election) });
  }

  /** Runs the queued commands. Call it once the core has its peers. */
  begin(): void {
    const early = this.#early ?? [];
    this.#early = undefined;
    this.apply(early);
  }

  /**
   * Passes commands to the core in one step. After a `withdraw`, the list must have no further command for the same
   * election, because the election's entry is deleted at the end.
   */
  apply(commands: readonly ElectionCommand[]): void {
    const withdrawn = new Set(commands.filter(({ type }) => type === "withdraw").map(({ election }) => election));
    if (this.#early !== undefined) {
      this.#early.push(...commands.filter(({ type }) => type !== "resign"));
      if (withdrawn.size > 0) this.#early = this.#early.filter(({ election }) => !withdrawn.has(election));
    } else if (commands.length > 0) {
      for (const command of commands) if (command.type === "enter") this.#add(command.election, command.view);
      this.#run({ kind: "batch", events: commands.map((each) => ({ kind: each.type, ...each }) as ElectionEvent) });
      for (const election of withdrawn) this.#entries.delete(election);
    }
  }

  /** Returns an election's mint gate, if it has one. */
  gateOf(election: string | undefined): MintGate | undefined {
    return this.#entries.get(election)?.gate;
  }

  /** Publishes whether this member leads an election. */
  show({ election, leading, term, slot, generation }: Lead): void {
    const entry = this.#entries.get(election);
    if (entry === undefined) return;
    entry.view.publish({ leading, term, slot, generation });
    const lease = leading ? this.#published[slot] : undefined;
    if (lease && entry.lease && lease.deadline < entry.lease.deadline) this.#isShortened = true;
    entry.lease = lease;
  }

  /** Publishes a lease's deadline. `translated` is on the application thread's clock. */
  prolong({ slot, generation, deadline, wallDeadline }: Lease, translated: number): void {
    this.#leases.publish({ slot, generation, deadline: translated, wallDeadline });
    const lease = this.#published[slot];
    if (lease?.generation !== generation) {
      this.#published[slot] = { generation, deadline };
      return;
    }
    if (deadline < lease.deadline) this.#isShortened = true;
    lease.deadline = deadline;
  }

  /** Returns whether any lead has got an earlier deadline since the last call, as it can when the voters change. */
  takeShortened(): boolean {
    const isShortened = this.#isShortened;
    this.#isShortened = false;
    return isShortened;
  }

  /** Clears all leaderships when the loop ends. */
  clear(): void {
    for (const { view } of this.#entries.values()) view.publish({ leading: false, term: 0, slot: 0, generation: 0 });
    this.#entries.clear();
  }
}
