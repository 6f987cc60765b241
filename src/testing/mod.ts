/**
 * Tools for the tests of applications. Neither uses a socket, a worker or the machine's time.
 *
 * - {@linkcode FakeDemocracy} is one member whose elections the test decides.
 * - {@linkcode memoryNetwork} runs real members in virtual time, with partitions, delay and loss.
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

export { FakeDemocracy, type FakeOptions, type FakePeer } from "./fake_democracy.ts";
export { type Conditions, type MemberOptions, type MemoryNetwork, memoryNetwork } from "./memory_network.ts";
export type { MemoryWitness, WitnessConditions } from "./memory_witness.ts";
