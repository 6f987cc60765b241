/**
 * One job in the list. Its elements are kept while their texts change, so that a reader's focus and selection stay.
 *
 * @module
 */

import { type Element, html, setAttribute, setText } from "./dom.ts";
import { jobTextsOf, lengthOf, runTextsOf } from "./job_words.ts";
import type { JobDeed, JobReport } from "./overview.ts";

/** A run gets its button after this many ms. So a press that is meant for one run misses the next, and short runs move no row. */
const CANCEL_AFTER = 5000;

export class JobRow {
  readonly item: Element;
  readonly #texts = {
    badge: html("span", { class: "job-badge" }),
    next: html("p"),
    nextDate: html("p", { class: "quiet" }),
    trigger: html("p"),
    last: html("span", { class: "quiet" }),
    error: html("p", { class: "job-error" }),
  };
  readonly #words = html("p", { class: "quiet" });
  readonly #strip = html("span", { class: "strip", "aria-hidden": "true" });
  readonly #opener = html("button", { type: "button", class: "job-opener", "aria-expanded": "false" });
  readonly #runs = html("ol", { class: "runs numbers", hidden: "" });
  readonly #trigger = html("button", { type: "button" }, "Run now");
  readonly #pause = html("button", { type: "button" });
  readonly #cancel = html("button", { type: "button", class: "job-cancel" }, "Cancel run");
  readonly #buttons = html("div", { class: "job-buttons" }, this.#trigger, this.#pause, this.#cancel);
  #bars: readonly Element[] = [];
  #drawn = "";
  #isPaused = false;
  /** The start of the run that the button cancels. */
  #startedAt: number | undefined;

  constructor(name: string, act: (deed: JobDeed, startedAt?: number) => Promise<void>) {
    const { badge, next, nextDate, trigger, last, error } = this.#texts;
    this.#opener.append(html("span", { class: "unseen" }, `Runs of ${name}`), this.#strip, last);
    this.item = html(
      "li",
      { class: "job" },
      html("div", { class: "job-name" }, html("div", { class: "job-head" }, html("h3", {}, name), badge), this.#words),
      html("div", { class: "job-next numbers" }, next, nextDate, trigger),
      this.#opener,
      this.#buttons,
      error,
      this.#runs,
    );
    this.#opener.addEventListener("click", () => {
      this.#runs.hidden = !this.#runs.hidden;
      setAttribute(this.#opener, "aria-expanded", String(!this.#runs.hidden));
    });
    setAttribute(this.#trigger, "aria-label", `Run now: ${name}`);
    onPress(this.#trigger, () => act("trigger"));
    onPress(this.#pause, () => act(this.#isPaused ? "resume" : "pause"));
    setAttribute(this.#cancel, "aria-label", `Cancel run: ${name}`);
    onPress(this.#cancel, () => act("cancel", this.#startedAt));
  }

  /** Renders the job at time `at`. */
  show(job: JobReport, at: number, hasActions: boolean): void {
    const texts = jobTextsOf(job, at);
    for (const [part, element] of Object.entries(this.#texts)) setText(element, texts[part as keyof typeof texts]);
    setAttribute(this.item, "data-state", job.state);
    setText(this.#words, job.words);
    setAttribute(this.#words, "title", job.pattern ?? undefined);
    this.#isPaused = job.state === "paused";
    const label = this.#isPaused ? "Resume" : "Pause";
    setText(this.#pause, label);
    setAttribute(this.#pause, "aria-label", `${label}: ${job.name}`);
    const [last] = job.runs;
    this.#startedAt = last?.startedAt;
    this.#cancel.hidden = last?.outcome !== "running" || at - last.startedAt < CANCEL_AFTER;
    this.#trigger.hidden = this.#pause.hidden = job.pattern === null;
    this.#buttons.hidden = !hasActions || (this.#pause.hidden && this.#cancel.hidden);
    this.#list(job);
    const lengths = job.runs.map((run) => lengthOf(run, at) ?? 0);
    const longest = Math.max(1, ...lengths);
    for (const [index, bar] of this.#bars.entries()) {
      bar.style.setProperty("--share", ((lengths[index] ?? 0) / longest).toFixed(2));
    }
  }

  #list({ runs, historyError }: JobReport): void {
    const facts = JSON.stringify([runs, historyError]);
    if (facts === this.#drawn) return;
    this.#drawn = facts;
    this.#bars = runs.map((run) =>
      html("i", { "data-outcome": run.outcome, title: runTextsOf(run).filter(Boolean).join(" · ") })
    );
    this.#strip.replaceChildren(...[...this.#bars].reverse());
    const lines = runs.map((run) =>
      html("li", { "data-outcome": run.outcome }, ...runTextsOf(run).map((text) => html("span", {}, text)))
    );
    const note = historyError ?? (runs.length === 0 ? "No run is recorded." : null);
    this.#runs.replaceChildren(...lines, ...note === null ? [] : [html("li", { class: "runs-note" }, note)]);
  }
}

/** Ignores presses until `work` has ended. It uses aria-disabled, because a disabled button would lose focus. */
function onPress(button: Element, work: () => Promise<void>): void {
  button.addEventListener("click", async (event) => {
    const isRepeat = Number(Reflect.get(event, "detail")) > 1;
    if (isRepeat || button.getAttribute("aria-disabled") === "true") return;
    setAttribute(button, "aria-disabled", "true");
    await work();
    setAttribute(button, "aria-disabled", undefined);
  });
}
