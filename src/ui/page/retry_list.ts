/**
 * The list of a job's firings (the times at which it was due) that were given up, each with a button to retry it.
 *
 * @module
 */

import type { Aim } from "./aim.ts";
import type { Command } from "./command_words.ts";
import { html, rearrange, setText } from "./dom.ts";
import { dateOf, givenUpTextOf } from "./job_words.ts";
import type { FiringReport, JobReport } from "./overview.ts";

/** Makes a button give the command that `commandOf` returns at the time of a press. */
export type Bind = (button: HTMLElement, commandOf: () => Command | undefined) => void;

interface FiringLine {
  readonly item: HTMLElement;
  readonly text: HTMLElement;
  readonly button: HTMLElement;
}

export class RetryList {
  readonly #summary = html("summary", { class: "quiet" });
  readonly #list = html("ul", { class: "numbers" });
  readonly element: HTMLElement = html("details", { class: "job-retries" }, this.#summary, this.#list);
  readonly #bind: Bind;
  #lines = new Map<number, FiringLine>();

  constructor(bind: Bind, aim: Aim) {
    this.#bind = bind;
    this.#summary.addEventListener("click", (click) => {
      click.preventDefault();
      aim.expect(() => this.element.toggleAttribute("open"));
    });
  }

  show({ name, givenUp = [] }: JobReport, hasActions: boolean): void {
    this.element.hidden = givenUp.length === 0;
    setText(this.#summary, `${givenUp.length} ${givenUp.length === 1 ? "firing" : "firings"} can be retried`);
    const times = givenUp.map(({ at }) => at);
    if (String(times) !== String([...this.#lines.keys()])) {
      this.#lines = new Map(givenUp.map((each) => [each.at, this.#lines.get(each.at) ?? this.#lineFor(name, each)]));
      rearrange(this.#list, [...this.#lines.values()].map(({ item }) => item));
    }
    for (const firing of givenUp) {
      const { text, button } = this.#lines.get(firing.at)!;
      setText(text, givenUpTextOf(firing));
      button.hidden = !hasActions;
    }
  }

  #lineFor(name: string, firing: FiringReport): FiringLine {
    const { at } = firing;
    const text = html("span", { title: new Date(at).toJSON() });
    const button = html("button", { type: "button", "aria-label": `Retry: ${name}, ${dateOf(at)}` }, "Retry");
    this.#bind(button, () => ({ action: "retry", job: name, firing }));
    return { item: html("li", {}, button, text), text, button };
  }
}
