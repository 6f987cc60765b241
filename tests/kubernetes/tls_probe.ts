/**
 * Sends one request to an API server from a separate process and prints the outcome. Usage: `tls_probe.ts <server>
 * <folder>`.
 *
 * @module
 */

import process from "node:process";
import tls from "node:tls";
import { domainToASCII } from "node:url";
import { ApiClient } from "../../src/kubernetes/api_client.ts";

// Gives every Node the fault of 22.23, which loses an IPv6 address in this conversion.
const check = tls.checkServerIdentity;
tls.checkServerIdentity = (host, certificate) => check(domainToASCII(host), certificate);

const [server, serviceAccount] = process.argv.slice(2);
const client = new ApiClient({ server, serviceAccount, environment: {} });
const path = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices";
const outcome = await client.request({ path, signal: new AbortController().signal }).then(
  () => "answered",
  (error: unknown) => `refused: ${error instanceof Error ? error.message : error}`,
);
console.log(outcome);
