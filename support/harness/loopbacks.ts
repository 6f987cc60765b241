/**
 * The address families that this machine can test.
 *
 * @module
 */

import { networkInterfaces } from "node:os";

/** Whether the loopback interface has an IPv6 address. */
export const HAS_IPV6: boolean = Object.values(networkInterfaces()).flat().some((each) => each?.address === "::1");
