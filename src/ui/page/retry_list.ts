/**
 * The list of a job's firings (the times at which it was due) that were given up, each with a button to retry it.
 *
 * @module
 */

import { type Element, html, onPress, rearrange, setText } from "./dom.ts";
import { dateOf, givenUpTextOf } from "./job_words.ts";
import type { JobReport } from "./overview.ts";

interface FiringLine {
  readonly item: Element;
  readonly text: Element;
  readonly button: Element;
}

export class RetryList {
  readonly #summary = html("summary", { class: "quiet" });
  readonly #list = html("ul", { class: "numbers" });
  readonly element: Element = html("details", { class: "job-retries" }, this.#summary, this.#list);
  readonly #retry: (at: number) => Promise<void>;
  #lines = new Map<number, FiringLine>();

  constructor(retry: (at: number) => Promise<void>) {
    this.#retry = retry;
  }

  show({ name, givenUp = [] }: JobReport, hasActions: boolean): void {
    this.element.hidden = givenUp.length === 0;
    setText(this.#summary, `${givenUp.length} ${givenUp.length === 1 ? "firing" : "firings"} can be retried`);
    const times = givenUp.map(({ at }) => at);
    if (String(times) !== String([...this.#lines.keys()])) {
      this.#lines = new Map(times.map((at) => [at, this.#lines.get(at) ?? this.#lineFor(name, at)]));
      rearrange(this.#list, [...this.#lines.values()].map(({ item }) => item));
    }
    for (const firing of givenUp) {
      const { text, button } = this.#lines.get(firing.at)!;
      setText(text, givenUpTextOf(firing));
      button.hidden = !hasActions;
    }
  }

  #lineFor(name: string, at: number): FiringLine {
    const text = html("span", { title: new Date(at).toJSON() });
    const button = html("button", { type: "button", "aria-label": `Retry: ${name}, ${dateOf(at)}` }, "Retry");
    onPress(button, () => this.#retry(at));
    return { item: html("li", {}, button, text), text, button };
  }
}
