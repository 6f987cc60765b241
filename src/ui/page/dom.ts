/// <reference lib="dom" />
/// <reference lib="dom.iterable" />

/**
 * Helpers for the DOM. Its types come with this module, so code that the server shares must not import it.
 *
 * @module
 */

/** The element of the page with this id. */
export function byId<Found extends Element = HTMLElement>(id: string): Found {
  const element = document.querySelector<Found>(`#${id}`);
  if (element === null) throw new Error(`The page has no #${id}`);
  return element;
}

/** Sets attributes and appends contents. Text is never parsed as HTML. */
function fill<Filled extends Element>(
  element: Filled,
  attributes: Readonly<Record<string, string>>,
  contents: readonly (Element | string)[],
): Filled {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...contents);
  return element;
}

export function html<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Readonly<Record<string, string>> = {},
  ...contents: readonly (Element | string)[]
): HTMLElementTagNameMap[Tag] {
  return fill(document.createElement(tag), attributes, contents);
}

export function svg(
  tag: string,
  attributes: Readonly<Record<string, string>> = {},
  ...contents: readonly (Element | string)[]
): SVGElement {
  return fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, contents);
}

/** Sets the text only if it changed, to avoid needless repaints and screen reader announcements. */
export function setText(element: Element, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}

/** Sets an attribute only if it changed. `undefined` removes it. */
export function setAttribute(element: Element, name: string, value: string | undefined): void {
  if (value === undefined) {
    if (element.getAttribute(name) !== null) element.removeAttribute(name);
  } else if (element.getAttribute(name) !== value) element.setAttribute(name, value);
}

/**
 * Replaces the children of `parent`. It is never empty meanwhile, because the browser would scroll to follow what lies
 * below it. An element loses the focus when it is moved, so the focus is restored afterwards.
 */
export function rearrange(parent: Element, children: readonly Element[]): void {
  const focused = document.activeElement as HTMLElement | null;
  for (const [index, child] of children.entries()) {
    const present = parent.children[index];
    if (present !== child) parent.insertBefore(child, present ?? null);
  }
  while (parent.childElementCount > children.length) parent.lastElementChild!.remove();
  focused?.focus({ preventScroll: true });
}

/**
 * Calls `work` when the button is pressed. The second click of a double click is ignored, and so is any press while
 * `work` runs. The button is marked with `aria-disabled` meanwhile, because `disabled` would take the focus away from
 * it.
 */
export function onPress(button: HTMLElement, work: (click: MouseEvent) => Promise<void>): void {
  button.addEventListener("click", async (event) => {
    const isRepeat = event.detail > 1;
    if (isRepeat || button.getAttribute("aria-disabled") === "true") return;
    setAttribute(button, "aria-disabled", "true");
    await work(event);
    setAttribute(button, "aria-disabled", undefined);
  });
}
