/**
 * Tells whether a press may have been meant for another control than the one that gets it. The page changes by itself:
 * rows grow and swap places, and "Pause" turns into "Resume". Instead of listing the causes, this file watches where
 * each control is on the screen and what it says.
 *
 * @module
 */

/** The controls of the list of jobs. A browser may give the contents of a closed `details` a place, unseen. */
const CONTROLS = "#jobs summary, #jobs button:not(details:not([open]) *)";
/** How often the controls are measured, in ms. */
const LOOK_PERIOD = 200;
/**
 * For how many ms after a change a press may still be aimed at what was there before. Users expect a change that they
 * have caused themselves, so only a stray second click falls into that time.
 */
const REACTION = { toSurprise: 5000, toOwnChange: 1000 } as const;

/** A place in the window, in pixels. */
interface Point {
  readonly x: number;
  readonly y: number;
}

/** A control as it was seen. `x` and `y` are its top left corner. */
interface Sight extends Point {
  readonly element: HTMLElement;
  readonly label: string | null;
  readonly width: number;
  readonly height: number;
}

export class Aim {
  #sights = new Map<HTMLElement, Sight>();
  #scroll: Point = { x: 0, y: 0 };
  /** What has lately moved, vanished or changed its label, each until its monotonic time in ms. */
  #former: (Sight & { readonly until: number })[] = [];
  #pointer: Point | undefined;
  /** What the pointer and the focus found when they arrived. These count for as long as they stay there. */
  #pointedAt: Sight | undefined;
  #focused: Sight | undefined;

  /** Starts watching the page. */
  constructor() {
    setInterval(() => document.hidden || this.#look(), LOOK_PERIOD);
    document.addEventListener("scroll", () => this.#look());
    for (const type of ["pointermove", "pointerdown"] as const) {
      document.addEventListener(type, (event) => this.#point(pointOf(event)));
    }
    document.addEventListener("focusin", ({ target }) => {
      // A row that moves gets its focus back, which is no new aim.
      if (target !== this.#focused?.element) this.#focused = sightOf(target as HTMLElement);
    });
  }

  /** Whether this click on `button` would have done something else before a change that the user may have missed. */
  mayHaveMissed(button: HTMLElement, click: MouseEvent): boolean {
    this.#look();
    const { label } = sightOf(button);
    // A click that a key or a screen reader has caused has no place.
    const hasPlace = click.detail > 0;
    const isHit = (sight: Sight): boolean => hasPlace ? contains(sight, pointOf(click)) : sight.element === button;
    return [...this.#former, hasPlace ? this.#pointedAt : this.#focused]
      .some((sight) => sight !== undefined && isHit(sight) && (sight.element !== button || sight.label !== label));
  }

  /** Makes a change that the user has asked for. */
  expect(change: () => void): void {
    this.#look();
    change();
    this.#look(REACTION.toOwnChange);
    const relabelled = (sight: Sight | undefined): Sight | undefined =>
      sight && { ...sight, label: sightOf(sight.element).label };
    this.#pointedAt = relabelled(this.#pointedAt);
    this.#focused = relabelled(this.#focused);
  }

  /** Takes the page as it is now for what the user aims at, as after a question that the user has agreed to. */
  renew(): void {
    this.#look();
    this.#former = [];
    this.#pointedAt = this.#beneathPointer();
    this.#focused &&= sightOf(this.#focused.element);
  }

  #point(pointer: Point): void {
    this.#pointer = pointer;
    // A hand that trembles has not aimed anew.
    if (this.#pointedAt !== undefined && contains(this.#pointedAt, pointer)) return;
    this.#look();
    this.#pointedAt = this.#beneathPointer();
  }

  #beneathPointer(): Sight | undefined {
    const pointer = this.#pointer;
    return pointer && [...this.#sights.values()].find((sight) => contains(sight, pointer));
  }

  #look(reaction: number = REACTION.toSurprise): void {
    const now = performance.now();
    const before = [...this.#sights.values()];
    const { scrollLeft: x, scrollTop: y } = document.documentElement;
    const scrolled = { x: x - this.#scroll.x, y: y - this.#scroll.y };
    this.#scroll = { x, y };
    this.#sights = new Map(
      [...document.querySelectorAll<HTMLElement>(CONTROLS)].map((element) => [element, sightOf(element)]),
    );
    this.#former = this.#former.filter(({ until }) => until > now);
    const isUnchanged = (sight: Sight): boolean => sight.width === 0 || isSame(sight, this.#sights.get(sight.element));
    // The browser scrolls too, to keep the view steady when something above it grows. So a scroll is the user's only
    // if all controls have moved with it.
    if ((scrolled.x !== 0 || scrolled.y !== 0) && before.every((sight) => isUnchanged(shifted(sight, scrolled)))) {
      this.#former = this.#former.map((sight) => shifted(sight, scrolled));
      this.#pointedAt = this.#beneathPointer();
      return;
    }
    for (const sight of before) if (!isUnchanged(sight)) this.#former.push({ ...sight, until: now + reaction });
  }
}

function sightOf(element: HTMLElement): Sight {
  const { left: x, top: y, width, height } = element.getBoundingClientRect();
  return { element, label: element.getAttribute("aria-label"), x, y, width, height };
}

function pointOf(event: MouseEvent): Point {
  return { x: event.clientX, y: event.clientY };
}

/** Allows a pixel on each side, because a click's place is rounded. */
function contains({ x, y, width, height }: Sight, point: Point): boolean {
  return width > 0 && point.x >= x - 1 && point.x <= x + width + 1 && point.y >= y - 1 && point.y <= y + height + 1;
}

function isSame(one: Sight, other: Sight | undefined): boolean {
  return other?.label === one.label && Math.abs(one.x - other.x) < 1 && Math.abs(one.y - other.y) < 1;
}

function shifted<Moved extends Point>(place: Moved, scrolled: Point): Moved {
  return { ...place, x: place.x - scrolled.x, y: place.y - scrolled.y };
}
