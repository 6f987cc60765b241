/**
 * The timeline. Each member has a lane with a bar for every period in which it considered itself leader.
 *
 * @module
 */

import { byId, html, setAttribute, setText, svg } from "./dom.ts";
import { formatDuration } from "../../base/duration_text.ts";
import {
  barsPath,
  beliefSpans,
  formatAge,
  formatSimulated,
  type Overlap,
  overlapsOf,
  positionOf,
  shorten,
  type Span,
  spansWhere,
  ticksOf,
} from "./layout.ts";
import type { Phase } from "./change.ts";
import { stepAt, type Trace, type Track } from "./trace.ts";
import { absenceOf, type Clock } from "./words.ts";

/** A lane's size in SVG units. The browser scales it to fit. */
const WIDTH = 1000;
const HEIGHT = 28;
/** The least width of a leadership's bar in SVG units, so that a very short leadership is still visible. */
const MIN_BAR_WIDTH = 1.5;
/** Width of a tick label in pixels. */
const LABEL_WIDTH = 88;

/**
 * The layers and their positions in a lane, from back to front. A member does not know whom its peers follow, so their
 * lanes have `heard` instead of `follows`.
 */
const LAYERS = [
  { name: "away", top: 0, height: HEIGHT },
  { name: "heard", top: 21, height: 3 },
  { name: "follows", top: 21, height: 3 },
  { name: "leads", top: 5, height: 13 },
  { name: "overlap", top: 2, height: 24 },
] as const;

type Layers = Readonly<Record<typeof LAYERS[number]["name"], SVGElement>>;

/** Which part of the trace, the cluster's history, the timeline shows, and how. */
export interface Shown {
  readonly span: Span;
  /** The time up to which the trace has data, in ms. */
  readonly now: number;
  readonly clock: Clock;
  /** Whether the trace is still growing. If so, the newest overlaps are not shown yet (see `SETTLING`). */
  readonly live: boolean;
  /** The cursor's time, or undefined to hide it. */
  readonly cursor: number | undefined;
  /** Whether the cluster promises at most one leader at a time. If so, two leaders are shown as a fault. */
  readonly exclusive: boolean;
}

/**
 * How far live reports from two members may be out of order, in ms. Overlaps within this last stretch of time are not
 * shown yet, because the report that the old leader has stopped may still be on its way.
 */
const SETTLING = 1000;

/** A member's row. `absence` is set if the member has gone, and says how. */
interface Lane {
  readonly id: string;
  readonly absence?: string;
}

/** Returns the lanes at time `now`, with the members that have gone last. */
export function lanesOf(tracks: readonly Track[], now: number): Lane[] {
  const hasGone = ({ phases }: Track): boolean => stepAt(phases, now)?.value === "gone";
  return [
    ...tracks.filter((track) => !hasGone(track)).map(({ id }) => ({ id })),
    ...tracks.filter(hasGone).map((track) => ({ id: track.id, absence: absenceOf(track, "gone") })),
  ];
}

export class Lanes {
  readonly #root = byId("lanes");
  readonly #axis = byId("axis");
  readonly #cursor = byId("cursor");
  readonly #lanes = new Map<string, Layers>();
  #order = "";
  #drawn = "";

  /** Sets the callback that receives the pointer's position on the timeline, from 0 to 1. */
  set onSeek(seek: (share: number) => void) {
    const at = (event: MouseEvent): void => {
      const { left, width } = this.#axis.getBoundingClientRect();
      seek(Math.min(1, Math.max(0, (event.clientX - left) / width)));
    };
    let held = false;
    this.#root.addEventListener("pointerdown", (event) => {
      held = true;
      at(event);
    });
    this.#root.addEventListener("pointermove", (event) => held && at(event));
    globalThis.addEventListener("pointerup", () => held = false);
  }

  /** Shows a part of a trace. */
  show(trace: Trace, shown: Shown): void {
    const tracks = trace.members(shown.now);
    this.#arrange(lanesOf(tracks, shown.now));
    this.#point(shown);
    const drawn = JSON.stringify([shown.span, shown.now, this.#axis.clientWidth]);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    const settled = shown.live ? shown.now - SETTLING : shown.now;
    const overlaps = overlapsOf(tracks, settled);
    for (const track of tracks) this.#draw(track, shown, overlaps);
    this.#mark(shown);
    this.#tell(tracks, overlaps, shown);
  }

  #arrange(lanes: readonly Lane[]): void {
    const order = JSON.stringify(lanes);
    if (order === this.#order) return;
    this.#order = order;
    this.#lanes.clear();
    const rows = lanes.map(({ id, absence }) => {
      const paths = LAYERS.map(({ name }) => svg("path", { class: `lane-${name}` }));
      const picture = svg(
        "svg",
        { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: "none", "aria-hidden": "true" },
        ...paths,
      );
      this.#lanes.set(id, Object.fromEntries(LAYERS.map(({ name }, index) => [name, paths[index]])) as Layers);
      const name = html("span", { class: "lane-name", title: id }, shorten(id, 24));
      if (absence !== undefined) name.append(html("small", { class: "quiet" }, absence));
      return html("div", { class: "lane" }, name, picture);
    });
    this.#root.replaceChildren(...rows);
  }

  #draw(track: Track, { span, now }: Shown, overlaps: readonly Overlap[]): void {
    const layers = this.#lanes.get(track.id);
    if (layers === undefined) return;
    const here = (phase: Phase): boolean => phase === "up";
    const spans: Record<keyof Layers, readonly Span[]> = {
      away: spansWhere(track.phases, (phase) => !here(phase), now),
      heard: track.follows.length === 0 ? spansWhere(track.phases, here, now) : [],
      follows: spansWhere(track.follows, (leader) => leader !== null && leader !== track.id, now),
      leads: beliefSpans(track, now),
      overlap: overlaps.filter(({ members }) => members.includes(track.id)),
    };
    for (const { name, top, height } of LAYERS) {
      const path = barsPath(spans[name], span, {
        width: WIDTH,
        top,
        height,
        least: name === "leads" ? MIN_BAR_WIDTH : 0.5,
      });
      setAttribute(layers[name], "d", path === "" ? "M0 0" : path);
    }
  }

  #mark({ span, clock, now }: Shown): void {
    const most = Math.max(2, Math.floor(this.#axis.clientWidth / LABEL_WIDTH));
    // In a live view, the tick marks show ages and not times of day, so they stay in place as time passes.
    const zero = clock === "simulated" ? 0 : now;
    const ticks = ticksOf({ from: span.from - zero, to: span.to - zero }, most);
    const labels = ticks.filter((tick) => zero === 0 || tick < 0).map((tick) => {
      const text = clock === "simulated" ? tickOfSimulation(tick, span) : `−${formatAge(-tick)}`;
      const label = html("span", { class: "tick" }, text);
      label.style.setProperty("left", `${positionOf(tick + zero, span, 100)}%`);
      return label;
    });
    const text = labels.map(({ textContent }) => textContent).join();
    if (zero === 0 || text !== this.#axis.dataset.marks) this.#axis.replaceChildren(...labels);
    this.#axis.dataset.marks = text;
  }

  #point({ cursor, span }: Shown): void {
    this.#cursor.hidden = cursor === undefined;
    if (cursor !== undefined) this.#cursor.style.setProperty("--at", String(positionOf(cursor, span, 1000) / 1000));
  }

  #tell(tracks: readonly Track[], overlaps: readonly Overlap[], { now, exclusive }: Shown): void {
    const reigns = tracks.reduce((sum, { beliefs }) => sum + beliefs.filter(({ from }) => from <= now).length, 0);
    const times = `${reigns} ${reigns === 1 ? "leadership" : "leaderships"}`;
    const total = overlaps.reduce((sum, { from, to }) => sum + to - from, 0);
    const doubled = overlaps.length === 0
      ? "never two leaders at once"
      : `two leaders at once for ${formatDuration(total)}${exclusive ? "" : ", as quorum “none” allows"}`;
    const element = byId("overlaps");
    setText(element, `${times}, ${doubled}`);
    setAttribute(element, "data-bad", String(overlaps.length > 0 && exclusive));
  }
}

function tickOfSimulation(tick: number, { from, to }: Span): string {
  const length = to - from;
  return formatSimulated(tick, length > 10_000 ? 0 : length > 1000 ? 1 : 2);
}
