import { drain } from "../../src/http/mod.ts";

/** Drains a member, and returns the ms until its port has closed. */
export async function timeToClose(network, member, options) {
  const start = network.now;
  let closedAt;
  await drain(member, { shutdown: () => closedAt = network.now }, options);
  return closedAt - start;
}
