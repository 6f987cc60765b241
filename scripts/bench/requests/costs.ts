/**
 * The CPU that the wrappers take for a request, beside a bare handler and beside a proxy.
 *
 * @module
 */

import { median } from "../../../support/harness/statistics.ts";
import type { Effort } from "../effort.ts";
import { bounded, type Figure, reported } from "../figure.ts";
import { formsForLoad } from "./forms.ts";
import { DOWNLOAD, SMALL_GET, SMALL_POST, UPLOAD } from "./loads.ts";
import { type Form, type ProxyKind, type Replica, type Settings, Shop } from "./shop.ts";
import { inTurns, type Served } from "./wrk.ts";

/** Express would hide the wrapper's cost behind its own. */
const COMPARED_FORMS: readonly Form[] = ["Node", "Hono", "Deno", "Bun"];
/** The percentage of a bare handler's rate of GETs that a leader or an owner must reach. */
const MIN_SHARE = 80;
/** The multiple of a bare handler's or a proxy's CPU that a wrapper may take. */
const MAX_RATIO = 1.5;

function costsOf(turns: readonly Served[]): number[] {
  return turns.map(({ cost }) => cost);
}

/** Divides within each round, because the machine's speed drifts between rounds. */
function costRatio(what: string, turns: readonly Served[], base: readonly Served[]): Figure {
  const values = turns.map(({ cost }, round) => cost / base[round]!.cost);
  return bounded({ what, unit: "times", values }, { median: MAX_RATIO });
}

function rateShare(what: string, turns: readonly Served[], base: readonly Served[]): Figure {
  const values = turns.map(({ rate }, round) => 100 * rate / base[round]!.rate);
  return { what, unit: "%", values, target: `median >= ${MIN_SHARE} %`, met: median(values) >= MIN_SHARE };
}

/** Compares a leader, or an owner, with a bare handler. The member has work, so that its writes are guarded. */
export async function* rates(effort: Effort, hasShards: boolean): AsyncGenerator<Figure> {
  const turns = { ms: effort.ms(1000, 500), warmUp: effort.ms(4000, 3000), rounds: effort.samples(21, 7) };
  for (const settings of await formsForLoad(COMPARED_FORMS)) {
    await using bareShop = new Shop({ ...settings, isBare: true });
    await using shop = new Shop({ ...settings, hasShards, hasWork: true });
    const replicas = [await bareShop.add(), await shop.add()] as const;
    for (const load of [SMALL_GET, SMALL_POST]) {
      const title = `${settings.form}, ${load.name}`;
      const [bare, wrapped] = await inTurns(settings, replicas, load, turns);
      for (const [name, served] of Object.entries({ bare, wrapped })) {
        const note = `the server uses ${
          median(served.map(({ cost, rate }) => cost * rate / 1e4)).toFixed()
        } % of a core`;
        yield reported(`${title}: ${name}`, "/s", served.map(({ rate }) => rate), note);
        yield reported(`${title}: ${name}, CPU`, "µs", costsOf(served));
      }
      yield load === SMALL_GET
        ? rateShare(`${title}: wrapped of bare`, wrapped, bare)
        : costRatio(`${title}: CPU, wrapped over bare`, wrapped, bare);
    }
  }
}

async function* hopCostsOf(effort: Effort, settings: Settings): AsyncGenerator<Figure> {
  await using shop = new Shop(settings);
  const { address: target } = await shop.add();
  const follower = await shop.add({ isEligible: false });
  const isNode = settings.form === "Node" || settings.form === "Hono";
  const kinds: readonly ProxyKind[] = isNode ? ["pipe", "http-proxy-3"] : ["fetch"];
  const proxies: Replica[] = [];
  for (const kind of kinds) {
    proxies.push(await shop.add({ form: isNode ? "Node" : settings.form, proxy: { kind, target } }));
  }
  for (const load of [SMALL_POST, UPLOAD, DOWNLOAD]) {
    const title = `${settings.form}, ${settings.hasShards ? "owner" : "leader"}, ${load.name}`;
    // The first load warms up most of the code that the others run.
    const warmUp = load === SMALL_POST ? effort.ms(8000, 3500) : effort.ms(1500, 250);
    const turns = { ms: effort.ms(500, 250), warmUp, rounds: effort.samples(9, 3) };
    const [own, ...others] = await inTurns(settings, [follower, ...proxies], load, turns);
    yield reported(`${title}: follower`, "µs", costsOf(own));
    for (const [index, kind] of kinds.entries()) yield reported(`${title}: ${kind}`, "µs", costsOf(others[index]!));
    const medians = others.map((served) => median(costsOf(served)));
    const best = medians.indexOf(Math.min(...medians));
    yield { ...costRatio(`${title}: follower over proxy`, own, others[best]!), note: `over ${kinds[best]}` };
  }
}

/** Compares a follower with the cheapest proxy in front of the same leader or owner. */
export async function* hopCosts(effort: Effort): AsyncGenerator<Figure> {
  for (const settings of await formsForLoad(COMPARED_FORMS)) {
    for (const hasShards of [false, true]) yield* hopCostsOf(effort, { ...settings, hasShards });
  }
}
