/**
 * The member list. In the demo, each member has action buttons.
 *
 * @module
 */

import type { MemberAction } from "./change.ts";
import { byId, html, setAttribute, setText } from "./dom.ts";
import { formatWeight } from "./layout.ts";
import type { Scene, SceneMember } from "./trace.ts";
import { badgeOf } from "./words.ts";

/** Called when a button is pressed. */
export type Act = (id: string, action: MemberAction) => void;

interface Control {
  readonly hint: string;
  /** Returns the current action, its label and whether it is enabled. */
  now(member: SceneMember): { readonly action: MemberAction; readonly label: string; readonly possible: boolean };
}

const CONTROLS: readonly Control[] = [
  {
    hint: "Kills the process, or starts it again",
    now: ({ phase }) =>
      phase === "down"
        ? { action: "start", label: "Start", possible: true }
        : { action: "crash", label: "Crash", possible: phase !== "starting" },
  },
  {
    hint: "Blocks the main thread for 1.5 s: longer than the lease, and nobody is replaced",
    now: ({ phase }) => ({ action: "block", label: "Block", possible: phase === "up" }),
  },
  {
    hint: "Blocks the main thread for 5 s: longer than stallTimeout, and a leader resigns",
    now: ({ phase }) => ({ action: "hang", label: "Hang", possible: phase === "up" }),
  },
  {
    hint: "Pauses or resumes the whole process",
    now: ({ phase }) =>
      phase === "paused"
        ? { action: "resume", label: "Resume", possible: true }
        : { action: "pause", label: "Pause", possible: phase === "up" || phase === "blocked" },
  },
  {
    hint: "Disconnects it from all members that are not cut off, or reconnects it",
    now: ({ track }) =>
      track.apart
        ? { action: "rejoin", label: "Rejoin", possible: true }
        : { action: "part", label: "Cut off", possible: true },
  },
  {
    hint: "Asks the leader to hand the lead over",
    now: ({ phase, belief }) => ({
      action: "resign",
      label: "Resign",
      possible: phase === "up" && belief !== undefined,
    }),
  },
];

interface Card {
  readonly item: HTMLElement;
  readonly badge: HTMLElement;
  readonly facts: HTMLElement;
  readonly buttons: readonly HTMLElement[];
}

export class Roster {
  readonly #list = byId("roster");
  readonly #act: Act | undefined;
  readonly #cards = new Map<string, Card>();
  #order = "";

  /** Buttons are shown only if `act` is given. */
  constructor(act?: Act) {
    this.#act = act;
  }

  /** Renders a scene. `observer` is the member whose view this is, if any. */
  show(scene: Scene, observer: string | null): void {
    const order = JSON.stringify(scene.members.map(({ track }) => track.id));
    if (order !== this.#order) this.#arrange(scene.members, order);
    for (const member of scene.members) this.#dress(member, observer);
  }

  /** Reuses existing card elements to preserve button focus. */
  #arrange(members: readonly SceneMember[], order: string): void {
    this.#order = order;
    const here = new Set(members.map(({ track }) => track.id));
    for (const [id, { item }] of this.#cards) {
      if (here.has(id)) continue;
      item.remove();
      this.#cards.delete(id);
    }
    for (const { track } of members) {
      const card = this.#cards.get(track.id) ?? this.#makeCard(track.id);
      this.#cards.set(track.id, card);
      this.#list.append(card.item);
    }
  }

  #makeCard(id: string): Card {
    const badge = html("p", { class: "badge" });
    const facts = html("p", { class: "facts" });
    const buttons = this.#act === undefined
      ? []
      : CONTROLS.map(({ hint }) => html("button", { type: "button", title: hint }));
    const item = html("li", { class: "card" }, html("h3", {}, id), badge, facts);
    if (buttons.length > 0) {
      item.append(html("div", { class: "controls", role: "group", "aria-label": id }, ...buttons));
    }
    for (const button of buttons) {
      button.addEventListener("click", () => {
        const { action } = button.dataset;
        // Use aria-disabled, because a disabled button would lose focus.
        if (action !== undefined && button.getAttribute("aria-disabled") !== "true") {
          this.#act?.(id, action as MemberAction);
        }
      });
    }
    return { item, badge, facts, buttons };
  }

  #dress(member: SceneMember, observer: string | null): void {
    const { track } = member;
    const card = this.#cards.get(track.id);
    if (card === undefined) return;
    const { text, tone } = badgeOf(member);
    setText(card.badge, text);
    setAttribute(card.item, "data-tone", tone);
    const facts = [`weight ${formatWeight(track.weight)}`];
    if (track.source !== "") facts.push(track.source);
    if (!track.eligible) facts.push("not eligible");
    if (observer === track.id) facts.push("this member");
    if (track.apart) facts.push("cut off");
    if (track.metadata !== undefined) facts.push(track.metadata);
    setText(card.facts, facts.join(" · "));
    for (const [index, { now }] of CONTROLS.entries()) {
      const button = card.buttons[index];
      if (button === undefined) continue;
      const { action, label, possible } = now(member);
      setText(button, label);
      setAttribute(button, "aria-label", `${label} ${track.id}`);
      setAttribute(button, "data-action", action);
      setAttribute(button, "aria-disabled", possible ? undefined : "true");
    }
  }
}
