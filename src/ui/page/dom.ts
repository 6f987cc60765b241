/**
 * The subset of the DOM that the page uses. It lets the library type-check without DOM types and lets the page's
 * modules load outside a browser.
 *
 * @module
 */

export interface Element extends EventTarget {
  textContent: string | null;
  hidden: boolean;
  value: string;
  readonly style: { setProperty(name: string, value: string): void };
  readonly dataset: Record<string, string | undefined>;
  readonly clientWidth: number;
  readonly scrollLeft: number;
  readonly scrollTop: number;
  readonly isConnected: boolean;
  append(...nodes: readonly (Element | string)[]): void;
  prepend(...nodes: readonly (Element | string)[]): void;
  replaceChildren(...nodes: readonly (Element | string)[]): void;
  insertBefore(child: Element, next: Element | null): void;
  remove(): void;
  focus(options: { readonly preventScroll: boolean }): void;
  getAttribute(name: string): string | null;
  setAttribute(name: string, value: string): void;
  removeAttribute(name: string): void;
  toggleAttribute(name: string): void;
  getBoundingClientRect(): Readonly<Record<"left" | "top" | "width" | "height", number>>;
  scrollIntoView(options?: { readonly block: "center" }): void;
  matches(selector: string): boolean;
  contains(other: Element | null): boolean;
  closest(selector: string): Element | null;
  readonly children: ArrayLike<Element>;
  readonly lastElementChild: Element | null;
  readonly childElementCount: number;
}

interface Document extends EventTarget {
  readonly hidden: boolean;
  readonly activeElement: Element | null;
  readonly documentElement: Element;
  title: string;
  getElementById(id: string): Element | null;
  querySelectorAll(selector: string): Iterable<Element>;
  createElement(tag: string): Element;
  createElementNS(namespace: string, tag: string): Element;
}

/** Returns the document, which exists only in a browser. */
export function page(): Document {
  return Reflect.get(globalThis, "document");
}

/** The element of the page with this id. */
export function byId(id: string): Element {
  const element = page().getElementById(id);
  if (element === null) throw new Error(`The page has no #${id}`);
  return element;
}

/** Sets attributes and appends contents. Text is never parsed as HTML. */
function fill(element: Element, attributes: Readonly<Record<string, string>>, contents: readonly (Element | string)[]) {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...contents);
  return element;
}

export function html(
  tag: string,
  attributes: Readonly<Record<string, string>> = {},
  ...contents: readonly (Element | string)[]
): Element {
  return fill(page().createElement(tag), attributes, contents);
}

export function svg(
  tag: string,
  attributes: Readonly<Record<string, string>> = {},
  ...contents: readonly (Element | string)[]
): Element {
  return fill(page().createElementNS("http://www.w3.org/2000/svg", tag), attributes, contents);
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
  const focused = page().activeElement;
  for (const [index, child] of children.entries()) {
    const present = parent.children[index];
    if (present !== child) parent.insertBefore(child, present ?? null);
  }
  while (parent.childElementCount > children.length) parent.lastElementChild!.remove();
  focused?.focus({ preventScroll: true });
}

/** Whether the top of an element is between the window's top and bottom. */
export function isInWindow(element: Element): boolean {
  const { top } = element.getBoundingClientRect();
  return top >= 0 && top < Reflect.get(globalThis, "innerHeight");
}

/** Asks the user a question in the browser's `confirm` dialog, and returns whether they agreed. */
export function isConfirmed(question: string): boolean {
  return Reflect.get(globalThis, "confirm")(question);
}

/**
 * Calls `work` when the button is pressed. The second click of a double click is ignored, and so is any press while
 * `work` runs. The button is marked with `aria-disabled` meanwhile, because `disabled` would take the focus away from
 * it.
 */
export function onPress(button: Element, work: (click: Event) => Promise<void>): void {
  button.addEventListener("click", async (event) => {
    const isRepeat = Number(Reflect.get(event, "detail")) > 1;
    if (isRepeat || button.getAttribute("aria-disabled") === "true") return;
    setAttribute(button, "aria-disabled", "true");
    await work(event);
    setAttribute(button, "aria-disabled", undefined);
  });
}
