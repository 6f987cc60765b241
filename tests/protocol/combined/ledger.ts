/** Records the work of all replicas, and notices when two works overlap. */

/** A crash ends a replica's work at once. In the test its code goes on, so the ledger ignores it from then on. */
export class Ledger {
  /** All work that has begun. Its `kind` is "loop", "shard", "job" or "request". */
  works = [];
  /** What has gone wrong. Work must not throw it, because the member would handle the error. */
  faults = [];
  #running = new Set();
  #network;

  constructor(network) {
    this.#network = network;
  }

  expect(isRight, fault) {
    if (!isRight) this.faults.push(`At ${Math.round(this.#network.now)} ms: ${fault}`);
  }

  /** Records that work begins. Only requests may overlap with other work of that name, and only under the same lead. */
  begin(work) {
    if (work.replica.hasCrashed) return work;
    for (const other of this.#running) {
      if (other.name !== work.name) continue;
      const isSameLead = other.replica === work.replica && other.token === work.token;
      this.expect(
        isSameLead && (work.kind === "request" || other.kind === "request"),
        `A ${work.kind} of ${work.name} began on ${work.replica.id} during a ${other.kind} on ${other.replica.id}`,
      );
    }
    work.begunAt = this.#network.now;
    this.works.push(work);
    this.#running.add(work);
    return work;
  }

  end(work, { isComplete = true } = {}) {
    if (this.#running.delete(work)) Object.assign(work, { endedAt: this.#network.now, isComplete });
  }

  crash(replica) {
    Object.assign(replica, { hasCrashed: true, crashedAt: this.#network.now });
    for (const work of this.#running) if (work.replica === replica) this.end(work, { isComplete: false });
  }

  running(kind, name) {
    return [...this.#running].filter((work) => work.kind === kind && work.name === name);
  }

  /** Returns the runs of a `runOnce`, or of the firing that was due at `at`. */
  runs(name, at) {
    return this.works.filter((work) => work.kind === "job" && work.name === name && work.at === at);
  }

  completed(name, at) {
    return this.runs(name, at).filter(({ isComplete }) => isComplete);
  }
}
