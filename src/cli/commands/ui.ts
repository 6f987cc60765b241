/**
 * `democracy ui`: serves the web page from a store, without joining.
 *
 * @module
 */

import { canonicalHost } from "../../base/address.ts";
import type { Witness } from "../../host/witness.ts";
import { isKnownHost, readHostNames } from "../../sidecar/host_check.ts";
import { parseHttpAddress } from "../../sidecar/http_address.ts";
import { listen } from "../../sidecar/listen.ts";
import { page } from "../../ui/handler.ts";
import { textResponse } from "../../ui/respond.ts";
import { clusterOf, readClusterOptions } from "../settings/cluster_options.ts";
import type { Environment, Values } from "../settings/settings.ts";
import { complain, endingSignal } from "../terminal.ts";
import { UsageError } from "../usage_error.ts";

/** Beside the sidecar's port, so that both can run on one machine. */
const UI_ADDRESS = "127.0.0.1:4041";

/** Serves the page until a signal arrives; resolves with the exit code. */
export async function ui(given: Values, environment: Environment): Promise<number> {
  if (!given.witness) {
    throw new UsageError(
      'Cannot show a cluster without its store: set --witness, DEMOCRACY_WITNESS, or "witness" in the configuration',
    );
  }
  // `local:NAME` names the cluster, so `election` can only be the named election of an `exec`.
  const values: Values = Object(given.witness).kind === "local" ? { ...given, election: undefined } : given;
  const address = parseHttpAddress(String(values.http ?? UI_ADDRESS));
  const names = [address.host, ...Array.isArray(values.httpHosts) ? values.httpHosts : []];
  const hosts = readHostNames(names.filter((host) => !canonicalHost(host)));
  const { options, store } = await readClusterOptions(values, environment);
  const ending = endingSignal();
  try {
    const witness = options.witness as Witness;
    const peeking = store && { read: store.peek, swap: witness.swap.bind(witness) };
    const actions = values.actions === true;
    const handler = page({ cluster: clusterOf(values, options), store: peeking ?? witness }, { actions });
    const refusal = "Host not allowed: add this host name to --http-hosts or DEMOCRACY_HTTP_HOSTS";
    const listening = await listen(
      (request) => isKnownHost(request.headers.get("host"), hosts) ? handler(request) : textResponse(403, refusal),
      address,
    );
    complain(`the page is at http://${listening.address}/`);
    if (!/^(?:127\.[\d.]+|::1|localhost)$/u.test(address.host)) {
      complain(`it has no login: whoever reaches that address can ${actions ? "run and pause jobs" : "read it"}`);
    }
    await ending.received;
    await listening.close();
    return 0;
  } finally {
    ending.release();
    await store?.close();
  }
}
