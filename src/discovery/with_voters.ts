/**
 * Combines one discovery for peers with another for voters.
 *
 * @module
 */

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
    for await (const [who, update] of merge(this.peers.watch(one), this.voters.watch(other))) {
      if (who === 0) peers = update.peers;
      else {
        voters = update.peers;
        unresolved = update.unresolved === undefined ? {} : { unresolved: update.unresolved };
      }
      if (peers === undefined || voters === undefined) continue;
      yield { peers: [...new Set([...peers, ...voters])], voters, clusterSize: this.clusterSize, ...unresolved };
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
  const next = async (index: number): Promise<readonly [number, IteratorResult<Item>]> => [
    index,
    await iterators[index]!.next(),
  ];
  const pending = new Map(iterators.map((_, index) => [index, next(index)]));
  try {
    while (pending.size > 0) {
      const [index, result] = await Promise.race(pending.values());
      if (result.done === true) {
        pending.delete(index);
        continue;
      }
      pending.set(index, next(index));
      yield [index, result.value];
    }
  } finally {
    for (const iterator of iterators) iterator.return?.().catch(() => {});
  }
}
