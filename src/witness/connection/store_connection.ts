/**
 * The witness of every store, for a URL and for the application's client alike.
 *
 * @module
 */

import { sleep } from "../../base/waits.ts";
import { withTraits } from "../../options/store_traits.ts";
import type { Witness } from "../../host/witness.ts";
import { warnOfKillTimeout } from "../pm2.ts";
import { isDeniedBy, storeFailure, withoutLogin } from "./failures.ts";
import { STORE_KINDS } from "./kinds.ts";
import { CLOSING_TIME, type Connector, type Link } from "./link.ts";
import { type ConnectionOptions, PooledCalls } from "./pooled_calls.ts";
import type { StoreUrl } from "./store_url.ts";

/** With a URL, errors name the server. */
export class StoreConnection implements Witness {
  readonly patient: boolean;
  readonly adaptiveOutage = true;
  readonly #calls: PooledCalls<Link>;

  constructor(
    store: StoreUrl | Pick<StoreUrl, "kind">,
    load: () => Connector | Promise<Connector>,
    options?: ConnectionOptions,
  ) {
    this.patient = STORE_KINDS[store.kind].isPatient ?? false;
    this.#calls = new PooledCalls({
      load,
      isDenial: (error) => isDeniedBy(STORE_KINDS[store.kind], error),
      explain: (error) => "host" in store ? storeFailure(store, error) : withoutLogin(error),
      priority: "job",
    }, options);
    withTraits(this, {
      hasOwnDeadline: true,
      attach: async (member) => {
        await this.#calls.join(member);
        warnOfKillTimeout(member);
      },
    });
  }

  // The calls are own properties, so that the witness can be spread into another.
  read: Witness["read"] = (key, signal) => this.#calls.call("read", key, signal, (link) => link.read(key, signal));

  swap: Witness["swap"] = (key, expected, next, signal) =>
    this.#calls.call("swap", key, signal, (link) => link.swap(key, expected, next, signal));

  /** Reads without creating a table. */
  peek: Witness["read"] = (key, signal) =>
    this.#calls.call(
      "read",
      key,
      signal,
      async (link) => await link.lacksTable?.(signal) ? undefined : link.read(key, signal),
    );

  /** Closes the connections. Never rejects, and does not wait for a server that hangs. */
  async close(): Promise<void> {
    this.#calls.close();
    await sleep(CLOSING_TIME, []);
  }
}
