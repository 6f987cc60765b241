/**
 * Faults that the bridge injects between places, as nftables rules. Counting rules come first, so they include
 * datagrams that other rules drop.
 *
 * @module
 */

function set(places: readonly string[]): string {
  return `{ ${places.join(", ")} }`;
}

/** Drops all traffic from `from` to `to`, including ARP, as if a cable were cut. */
export function oneWay(from: readonly string[], to: readonly string[]): string[] {
  return [`iifname ${set(from)} oifname ${set(to)} drop`];
}

/** Partitions the network into the given groups. */
export function parted(...groups: readonly (readonly string[])[]): string[] {
  return groups.flatMap((group) => oneWay(group, groups.filter((other) => other !== group).flat()));
}

/** Drops all traffic to the place. */
export function deaf(place: string): string[] {
  return [`oifname ${place} drop`];
}

/** Drops all traffic from the place. */
export function mute(place: string): string[] {
  return [`iifname ${place} drop`];
}

/** Drops all traffic to and from the place. */
export function isolated(place: string): string[] {
  return [...deaf(place), ...mute(place)];
}

/** Drops each datagram independently with the given probability. */
export function lossy(percent: number): string[] {
  // Match only UDP. A lost ARP reply would stall traffic for a second and distort the loss rate.
  return [`ip protocol udp counter numgen random mod 100 < ${percent} counter drop`];
}

/** Drops all UDP, as a firewall that lets only the store's TCP through. */
export function udpClosed(): string[] {
  return ["ip protocol udp drop"];
}
