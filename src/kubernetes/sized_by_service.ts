/**
 * Discovery for a cluster whose size comes only from its Service.
 *
 * @module
 */

import type { Discovery, DiscoveryContext, DiscoveryUpdate } from "../discovery/discovery.ts";
import { CLUSTER_SIZE } from "./labels.ts";

/** Logs an error if the Service has no size label, because no leader can be elected without it. */
export class SizedByService implements Discovery {
  readonly #peers: Discovery;
  readonly #service: string;

  constructor(peers: Discovery, service: string) {
    this.#peers = peers;
    this.#service = service;
  }

  async *watch(context: DiscoveryContext): AsyncGenerator<DiscoveryUpdate, void, void> {
    let told = false;
    for await (const update of this.#peers.watch(context)) {
      if (update.clusterSize === undefined && !told) {
        context.logger.error(
          `Nobody can be elected: neither CLUSTER_SIZE nor the label "${CLUSTER_SIZE}" of Service "${this.#service}" gives the ` +
            "number of replicas, and counting the visible pods is unsafe",
        );
      }
      told = update.clusterSize === undefined;
      yield update;
    }
  }
}
