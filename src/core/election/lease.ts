/**
 * Lease timing, after PaxosLease (arXiv:1209.4187). A voter's promise starts when it receives the claim, and the
 * holder's lease starts when it sent the claim. The promise therefore outlives the lease without synchronized clocks.
 *
 * @module
 */

/** When a claim was sent, on both clocks of its sender, in ms. */
export interface SendTime {
  readonly now: number;
  readonly wall: number;
}

/** How many grants make a quorum of `clusterSize` voters; never fewer than a majority unless it is `"none"`. */
export function quorumOf(quorum: "majority" | "none" | number, clusterSize: number): number {
  if (quorum === "none") return 1;
  const majority = Math.floor(clusterSize / 2) + 1;
  return quorum === "majority" ? majority : Math.max(quorum, majority);
}

/**
 * Returns the send time at which a lease starts: that of the `quorum`-th newest granted claim, because `quorum` voters
 * have promised since then. Returns undefined if there are fewer grants. Sorts `granted` in place, newest first.
 */
export function leaseFrom(granted: SendTime[], quorum: number): SendTime | undefined {
  // Insertion sort: the list is short, and `sort` would allocate on every grant.
  for (let count = 1; count < granted.length; count++) {
    const moved = granted[count]!;
    let place = count;
    for (; place > 0 && granted[place - 1]!.now < moved.now; place--) granted[place] = granted[place - 1]!;
    granted[place] = moved;
  }
  return granted[quorum - 1];
}

/** Returns the holder's lease length in ms: the length of the promise minus the allowance for clock drift. */
export function leaseLength(timeout: number, drift: number): number {
  return timeout * (1 - drift);
}
