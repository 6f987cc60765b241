/** Turns a placement into the plan of a simulated world. */

import { sealingOf } from "../../../src/worker/member_config.ts";
import { clusterPlan, weatherOf } from "../../../support/simulate/scale/cluster_plan.ts";
import { PROMPT_SERVICE } from "../../../support/simulate/world/witness_plan.ts";

/** The machines of all placements, and as many that are free at first. */
const MACHINES = "abcdevwxyz";
/** The most pods that an event starts on one machine. No address is used twice. */
const PODS_PER_MACHINE = 18;
/** The longest time that discovery takes to tell a member of a change, and a machine to prove an end, in ms. */
const DISCOVERY = 100;
const PROOF = 10;

/** Returns the free machine that takes the place of a lost one. */
export function spareFor(machine) {
  return MACHINES[(MACHINES.indexOf(machine) + MACHINES.length / 2) % MACHINES.length];
}

/** Returns the plan, and in `hosts` the machine of each of its members. */
export function planOf(placement, seed) {
  const { settings: { witness, interval, timeout, drift, quorum }, machines, loss = 0, shards = 0 } = placement;
  const hosts = witness ? [...MACHINES].flatMap((machine) => Array(PODS_PER_MACHINE).fill(machine)) : machines;
  const usual = clusterPlan(hosts.length, seed);
  // The seeds take turns to put the first leader on the first machine, the last, and so on.
  const favoured = machines.at(seed % 2 === 0 ? seed / 2 % machines.length : -1);
  const members = usual.machines.map((member, index) => ({
    ...member,
    address: addressOf(placement, hosts, index),
    weight: member.weight + Number(hosts[index] === favoured),
    // The oldest members vote. Of those that start together, these clocks make the first machines' the oldest.
    skew: MACHINES.indexOf(hosts[index]),
    rate: 1,
    voter: true,
  }));
  const plan = {
    ...usual,
    ...{ interval, timeout, drift, quorum, machines: members, weather: weatherOf(loss), pace: Infinity },
    ...shards > 0 && { elections: Array.from({ length: shards }, (_, index) => `shard ${index}`), shards: "all" },
    witness: witness && { ...witnessPlanOf(placement, hosts), zones: zonesOf(placement, hosts, members) },
  };
  return { plan, hosts };
}

/** Returns the zone of each member by address, if the placement has zones. The free machines are in a zone of their own. */
function zonesOf({ zones }, hosts, members) {
  const zoneOf = (machine) => zones.find((zone) => zone.includes(machine)) ?? "spare";
  return zones && Object.fromEntries(members.map(({ address }, index) => [address, zoneOf(hosts[index])]));
}

/** A pod has an IP address of its own. Other processes share that of their machine. */
function addressOf({ settings: { witness } }, hosts, index) {
  const host = MACHINES.indexOf(hosts[index]);
  return witness?.place === undefined ? `10.0.${host}.1:${7000 + index}` : `10.0.${host}.${index + 1}:7000`;
}

function witnessPlanOf({ settings: { witness, timeout, secrets }, proves, isOneMachine = false }, hosts) {
  const { outage, shortOutage, founding, place, isAdaptive, isOnlyDiscovery } = witness;
  return {
    size: 0,
    timeouts: [timeout],
    outages: [{ outage, shortOutage }],
    founding,
    hasPlaces: place !== undefined,
    ...proves && { proofDelay: PROOF, areProofsSure: true, isOneHost: isOneMachine },
    ...isAdaptive && { hosts },
    isOnlyDiscovery,
    // Members without discovery seal their datagrams with a key from the record.
    sealed: isOnlyDiscovery || sealingOf(secrets).sealed,
    discovery: DISCOVERY,
    service: PROMPT_SERVICE,
    erases: false,
  };
}
