/**
 * Combines one discovery for peers with another for voters.
 *
 * @module
 */

import { LinkedController } from "../base/abort.ts";
import type { Discovery, DiscoveryContext, DiscoveryUpdate } from "./discovery.ts";

/** Reports members from `peers` and voters from `voters`. Yields nothing until both have produced an update. */
export class WithVoters implements Discovery {
  /** `clusterSize` is the number of voters. */
  constructor(readonly peers: Discovery, readonly voters: Discovery, readonly clusterSize: number) {}

  /** Yields when either source changes. Ends when both have ended. */
  async *watch(context: DiscoveryContext): AsyncGenerator<DiscoveryUpdate, void, void> {
    let peers: readonly string[] | undefined;
    let voters: readonly string[] | undefined;
    let unresolved: Pick<DiscoveryUpdate, "unresolved"> = {};
    const [one, other] = eitherStale(context);
    // If `peers` throws, only a signal can stop the lookups of the voters' names. A generator's `return` waits for its
    // next update, which may never come.
    using stop = new LinkedController(context.signal);
    try {
      const updates = merge(this.peers.watch(one), this.voters.watch({ ...other, signal: stop.signal }));
      for await (const [who, update] of updates) {
        if (who === 0) peers = update.peers;
        else {
          voters = update.peers;
          unresolved = update.unresolved === undefined ? {} : { unresolved: update.unresolved };
        }
        if (peers === undefined || voters === undefined) continue;
        yield { peers: [...new Set([...peers, ...voters])], voters, clusterSize: this.clusterSize, ...unresolved };
      }
    } finally {
      stop.abort();
    }
  }
}

/** Returns a context for each source. The combined result is stale while either source is. */
function eitherStale(context: DiscoveryContext): readonly [DiscoveryContext, DiscoveryContext] {
  const stale = [false, false];
  const toldBy = (index: number): DiscoveryContext => ({
    ...context,
    onStale(isStale): void {
      stale[index] = isStale;
      context.onStale?.(stale.includes(true));
    },
  });
  return [toldBy(0), toldBy(1)];
}

/** Merges the iterables and tags each item with the index of its source. */
async function* merge<Item>(...sources: readonly AsyncIterable<Item>[]): AsyncGenerator<readonly [number, Item]> {
  const iterators = sources.map((source) => source[Symbol.asyncIterator]());
  // This queue replaces a `Promise.race`, by which a quiet source would keep all items of the others in memory.
  const settled: (readonly [number, Promise<IteratorResult<Item>>])[] = [];
  let wake = (): void => {};
  const pull = (index: number): void => {
    const next = Promise.resolve(iterators[index]!.next());
    const enqueue = (): void => {
      settled.push([index, next]);
      wake();
    };
    next.then(enqueue, enqueue);
  };
  try {
    for (const index of iterators.keys()) pull(index);
    let running = iterators.length;
    while (running > 0) {
      if (settled.length === 0) await new Promise<void>((resolve) => wake = resolve);
      const [index, next] = settled.shift()!;
      const result = await next;
      if (result.done === true) {
        running--;
        continue;
      }
      pull(index);
      yield [index, result.value];
    }
  } finally {
    for (const iterator of iterators) iterator.return?.().catch(() => {});
  }
}
