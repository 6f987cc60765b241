/**
 * Tools for testing applications. The first two use no sockets and no workers, and do not depend on the real time.
 *
 * - {@linkcode FakeDemocracy} is one member whose elections the test decides.
 * - {@linkcode memoryNetwork} runs real members in virtual time, with partitions, delay and loss.
 * - {@linkcode checkWitness} tests that a witness which you have written keeps the contract of `Witness`.
 *
 * Neither a fake nor a network in memory notices that your options lack a `secret` or `cluster`.
 *
 * Neither replaces a store that you have written yourself, so a test can reach your application's records through it.
 * If that has happened, remove each job that `democracy jobs` lists with the test's time, and restart the application.
 * Keep any `runOnce` that had finished before the test, or it runs again. Removing a job also ends its pause.
 *
 * @example
 * ```ts
 * import { FakeDemocracy } from "@polis/democracy/testing";
 *
 * const democracy = new FakeDemocracy();
 * democracy.on("elected", ({ token }) => console.log(token));
 * await democracy.elect();
 * ```
 *
 * @module
 */

export type { AdvanceOptions } from "./advance.ts";
export { checkWitness, type WitnessCheckOptions } from "./check_witness.ts";
export { FakeDemocracy, type FakeOptions, type FakePeer } from "./fake_democracy.ts";
export { type Conditions, type MemberOptions, type MemoryNetwork, memoryNetwork } from "./memory_network.ts";
export type { MemoryWitness, WitnessConditions } from "./memory_witness.ts";
