/**
 * Sends one request to an API server from a separate process and prints the outcome. Usage: `tls_probe.ts <server>
 * <folder>`.
 *
 * @module
 */

import process from "node:process";
import { ApiClient } from "../../src/kubernetes/api_client.ts";

const [server, serviceAccount] = process.argv.slice(2);
const client = new ApiClient({ server, serviceAccount, environment: {} });
const path = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices";
const outcome = await client.request({ path, signal: new AbortController().signal }).then(
  () => "answered",
  (error: unknown) => `refused: ${error instanceof Error ? error.message : error}`,
);
console.log(outcome);
