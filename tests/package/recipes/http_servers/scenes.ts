/**
 * What every server must do with a leader and a follower.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { ORIGIN } from "./service.ts";

/** Returns the response, which is the same on both replicas. */
export async function assertForwards(service, { leader, follower }) {
  const direct = await service.order(leader);
  assertEquals([direct.status, direct.pid], [200, leader.pid], service.output);
  assertEquals((await service.order(follower, "failing")).status, 500, service.output);
  assertEquals(await service.order(follower), direct, service.output);
  return direct;
}

/** Asserts that no request of `both_ways.mjs`, which takes the `options`, differs through a follower. Kills the leader. */
export async function assertSameBothWays(service, { leader: { port, pid }, follower }, options) {
  const replicas = { leader: { port, pid }, follower: { port: follower.port } };
  await service.node("both_ways.mjs", JSON.stringify({ ...replicas, ...options }));
}

/** Asserts that a response has passed through compression, CORS and the middleware that sets cookies. */
export function assertUsual({ cookies, origin, encoding }, moreCookies = []) {
  assertEquals([cookies, origin], [["language", "theme", ...moreCookies], ORIGIN]);
  assert(encoding !== "identity", "the response should be compressed");
}

/** Shows a mistake that the page warns of. */
export async function assertOnlyFollowerFails(service, { leader, follower }, status) {
  const responses = [await service.order(leader), await service.order(follower)];
  assertEquals(responses.map((response) => response.status), [200, status], service.output);
}

/** Sends the leader SIGTERM during a slow request. Its port then stays open. */
export async function assertHandsOver(service, { leader, follower }) {
  const before = await service.order(leader);
  const running = service.order(follower, "slow");
  await service.logged("slow", leader);
  Deno.kill(leader.pid, "SIGTERM");
  await service.logged("draining", leader);
  const held = service.order(leader, "held");
  await Promise.race([held, service.logged("received held", leader)]);
  service.open("slow");
  assertEquals(await running, before, service.output);
  assertEquals((await held).status, 200, service.output);
  await service.logged("elected", follower);
  const after = await service.order(leader);
  assertEquals([after.pid, after.cookies], [follower.pid, before.cookies], service.output);
  assert(after.token > before.token);
}

export async function assertExits(service, { child }) {
  await service.until("the replica exits", () => (child.exitCode ?? child.signalCode) !== null);
  assertEquals(child.exitCode, 0, service.output);
}

/** Hands over, and ends the drain while the former leader still forwards a request. */
export async function assertDrains(service, { leader, follower }) {
  await assertHandsOver(service, { leader, follower });
  const last = service.order(leader, "slow last");
  await service.logged("slow last", follower);
  service.open("close");
  await service.untilPort(leader.port, "closed");
  service.open("slow last");
  assertEquals((await last).status, 200, service.output);
  await assertExits(service, leader);
}

/** Shows that a framework's own signal handler closes the server while the drain still keeps it open. */
export async function assertSkipsDrain(service, { leader }) {
  Deno.kill(leader.pid, "SIGTERM");
  await service.untilPort(leader.port, "closed");
  assertEquals((await service.order(leader)).status, "ECONNREFUSED");
}
