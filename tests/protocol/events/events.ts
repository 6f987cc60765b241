/** The rows of the table: ordinary events, each played on a `Service`. Times are in ms. */

import { spareFor } from "./plan.ts";
import { Processor } from "./processor.ts";

const SECOND = 1000;
const MINUTE = 60 * SECOND;
/** How long a platform takes to start a process again, and to replace a lost machine. */
const RESTART = 3 * SECOND;
const REPLACEMENT = 30 * SECOND;
/** How long a pod that ignores SIGTERM goes on running. */
const GRACE = 30 * SECOND;

/** What an event can need of a placement. */
const followers = ({ machines }) => machines.length > 1;
const witness = ({ settings }) => settings.witness !== undefined;
const discovery = ({ settings }) => settings.witness?.isOnlyDiscovery === false;
const machines = ({ isOneMachine }) => !isOneMachine;
const twoMachines = ({ machines }) => new Set(machines).size > 1;
/** For long events whose cost does not depend on the number of replicas. It saves time. */
const few = ({ machines }) => machines.length <= 3;
const udp = ({ loss }) => loss !== 1;

function restartAfterCrash(it, pods) {
  it.crash(pods);
  it.run(RESTART);
  it.restart(pods);
}

function replaceAfterClose(it, pods) {
  it.close(pods);
  it.run(RESTART);
  it.replace(pods);
}

/** The pods stay listed, as they do for minutes in Kubernetes. */
function loseWithMachines(it, pods) {
  it.crash(pods);
  it.run(REPLACEMENT);
  it.replace(pods, spareFor);
}

function pause(it, pods, ms) {
  it.pause(pods, ms);
  it.run(ms);
}

function cutOff(it, pods, ms, how) {
  it.cutOff(pods, how);
  it.run(ms);
  it.heal();
}

/** `meanwhile` happens a second after the store has gone. */
function loseStore(it, ms, meanwhile = () => {}) {
  const end = it.world.now + ms;
  it.loseStore();
  it.run(SECOND);
  meanwhile();
  it.run(end - it.world.now);
  it.heal();
}

/** A Deployment starts each new pod first. A fixed voter has to stop first, because its successor needs its address. */
function rollOut(it) {
  for (const old of it.pods) {
    if (!witness(it.placement)) it.close([old]);
    const [fresh] = it.replace([old]);
    it.until(() => it.costs.isReady(fresh));
    if (fresh !== old) it.close([old]);
  }
}

function double(it, ms) {
  const added = it.add(it.placement.machines);
  it.run(ms);
  return added;
}

function scaleTwice(it) {
  for (let round = 0; round < 2; round++) {
    it.close(double(it, 5 * SECOND));
    it.run(5 * SECOND);
  }
}

/** Cuts off a follower for 3 s before each of these waits, and then loses the store. Only that loss is counted. */
function loseStoreAfterCuts(it, waits, how) {
  for (const wait of waits) {
    cutOff(it, it.followers.slice(0, 1), 3 * SECOND, how);
    it.run(wait);
  }
  it.costs.take(it.world.now);
  loseStore(it, MINUTE);
}

/** The newcomer reaches only the store. */
function loseAllButNewcomer(it, meanwhile) {
  const [newcomer] = it.add(["v"]);
  it.cutOff([newcomer]);
  meanwhile();
  it.crash(it.pods.filter((pod) => pod !== newcomer));
}

/** Deletes pods with their machines. Their successors begin the long wait. */
function loseForGood(it, pods) {
  it.kill(pods);
  it.run(RESTART);
  it.replace(pods, spareFor);
}

function leaderAndVoterElsewhere(it) {
  const { leader } = it;
  return [leader, it.followers.find((pod) => it.machineOf(pod) !== it.machineOf(leader))];
}

/** Does something after each pause of `ms`, as an operator or a probe would, until somebody leads. */
function whileLeaderless(it, ms, times, act) {
  for (let round = 0; round < times; round++) {
    const end = it.world.now + ms;
    it.until(() => it.leader !== undefined || it.world.now >= end);
    if (it.leader !== undefined) return;
    act(round);
  }
}

/** All replicas are lost, and `act` disturbs their successors. */
function disturbedWait(name, ms, times, act) {
  return row(name, [witness, machines, few], (it) => {
    loseForGood(it, it.pods);
    whileLeaderless(it, ms, times, (round) => act(it, round));
  });
}

function row(name, needs, play) {
  return { name, needs, play };
}

/** Such an event begins before any replica runs. */
function install(name, needs, play) {
  return { name, needs, play, isInstall: true };
}

/** The events: of one member, of deploys, of machines, of the network and of the store. */
export const EVENTS = [
  row("The leader closes", [], (it) => replaceAfterClose(it, [it.leader])),
  row("The leader crashes", [], (it) => restartAfterCrash(it, [it.leader])),
  row("The leader freezes for 30 s", [], (it) => pause(it, [it.leader], 30 * SECOND)),
  row("The leader pauses for 2 s, as under a CPU limit", [], (it) => pause(it, [it.leader], 2 * SECOND)),
  row("A shared processor at 20 % load stalls for 2 s", [followers, udp], (it) => {
    const processor = new Processor(it, 0.2);
    processor.stall(2 * SECOND);
    processor.run(30 * SECOND);
  }),
  row("A follower crashes", [followers], (it) => restartAfterCrash(it, it.followers.slice(0, 1))),
  row("A follower pauses for 1 s", [followers], (it) => pause(it, it.followers.slice(0, 1), SECOND)),
  row("A follower is terminating, and is killed", [followers, discovery], (it) => {
    it.terminate(it.followers.slice(0, 1), GRACE);
  }),

  install("A first install", [], (it) => it.add(it.placement.machines)),
  install("A first install beside a silent pod", [discovery], (it) => {
    it.list("v");
    it.add(it.placement.machines);
  }),
  install("A first install beside the pod of a Job", [discovery], (it) => {
    it.listJob("v");
    it.add(it.placement.machines);
  }),
  install("A first install without UDP", [followers, witness, machines], (it) => {
    it.setLoss(1);
    it.add(it.placement.machines);
  }),
  install("The rollout that first adds the library", [discovery], (it) => {
    // The pods from before are listed, and run no member.
    for (const old of it.placement.machines.map((machine) => it.list(machine))) {
      const [fresh] = it.replace([old]);
      it.until(() => it.costs.isReady(fresh));
      it.kill([old]);
    }
  }),
  row("A rolling deploy", [], rollOut),
  row("Two new replicas elsewhere fail after 20 s", [witness, machines], (it) => {
    const failing = it.add(["v", "w"]);
    it.run(20 * SECOND);
    it.kill(failing);
  }),
  row("Recreate", [], (it) => replaceAfterClose(it, it.pods)),
  row("Recreate, beside a pod that was never listed", [discovery], (it) => {
    const { pods } = it;
    const stray = it.addUnlisted("v");
    it.run(10 * SECOND);
    replaceAfterClose(it, pods);
    it.until(() => ![undefined, stray].includes(it.leader));
  }),
  row("Recreate, without a signal", [discovery], (it) => {
    const { pods } = it;
    it.terminate(pods, GRACE);
    it.replace(pods);
  }),
  row("Blue/green, and the old half is killed", [witness], (it) => {
    const blue = it.pods;
    double(it, 10 * SECOND);
    it.kill(blue);
  }),
  row("Scaling up to twice as many", [witness], (it) => double(it, 10 * SECOND)),
  row("Scaling down to the lightest follower", [followers, witness], (it) => {
    const heavier = it.followers.sort((one, other) => one.plan.weight - other.plan.weight).slice(1);
    it.close([it.leader, ...heavier]);
  }),
  row("Scaling down to the leader, without a signal", [followers, witness], (it) => it.terminate(it.followers, GRACE)),
  row("Scaling down to a follower, without a signal", [followers, discovery], (it) => {
    it.terminate([it.leader, ...it.followers.slice(0, -1)], GRACE);
  }),
  row("All are terminating, and the only new one crashes", [discovery], (it) => {
    const { pods } = it;
    const fresh = it.add(["v"]);
    it.terminate(pods, GRACE, () => {
      it.run(10 * SECOND);
      restartAfterCrash(it, fresh);
    });
  }),
  row("Scaling down to the leader, which is then lost", [followers, witness, machines], (it) => {
    it.close(it.followers);
    it.run(10 * SECOND);
    loseWithMachines(it, it.pods);
  }),
  row("All stop, and are lost before their work ends", [witness, machines], (it) => {
    it.stopWithWork(it.pods);
    it.run(7 * SECOND);
    loseWithMachines(it, it.pods);
  }),

  row("The leader's machine is lost", [machines], (it) => loseWithMachines(it, it.podsOn(it.machineOf(it.leader)))),
  row("Machine a is lost", [machines, udp], (it) => loseWithMachines(it, it.podsOn("a"))),
  row("The same, after one that needs 3 voters joins there", [witness, machines, udp], (it) => {
    it.addStrict("a");
    it.run(5 * SECOND);
    loseWithMachines(it, it.podsOn("a"));
  }),
  row("The zone of machines a and b is lost", [machines, udp], (it) => loseWithMachines(it, it.podsOn("ab"))),
  row("The leader and a voter elsewhere are lost", [twoMachines], (it) => {
    loseWithMachines(it, leaderAndVoterElsewhere(it));
  }),
  row("The same, and the last voter restarts after 100 s", [witness, twoMachines, few], (it) => {
    loseForGood(it, leaderAndVoterElsewhere(it));
    whileLeaderless(it, 100 * SECOND, 1, () => restartAfterCrash(it, it.pods.slice(0, 1)));
  }),
  row("All but one follower freeze for 3 min", [followers], (it) => {
    pause(it, [it.leader, ...it.followers.slice(1)], 3 * MINUTE);
  }),
  row("All are killed, and restart in place", [], (it) => restartAfterCrash(it, it.pods)),
  row("All are lost, and restart elsewhere", [witness, machines], (it) => loseWithMachines(it, it.pods)),
  disturbedWait("All are lost, and a rollout follows after 90 s", 90 * SECOND, 1, rollOut),
  disturbedWait("All are lost, and a rollout follows every 60 s", MINUTE, 4, rollOut),
  disturbedWait("All are lost, and one in turn restarts every 30 s", 30 * SECOND, 10, (it, round) => {
    restartAfterCrash(it, [it.pods[round % it.pods.length]]);
  }),
  disturbedWait("All are lost, and all restart every 100 s", 100 * SECOND, 3, (it) => restartAfterCrash(it, it.pods)),
  disturbedWait("All are lost, and all restart every 30 s", 30 * SECOND, 10, (it) => restartAfterCrash(it, it.pods)),
  row("All are lost after scaling up and down twice", [witness, machines], (it) => {
    scaleTwice(it);
    loseWithMachines(it, it.pods);
  }),

  row("20 % of datagrams are lost for 20 min", [followers, udp, machines], (it) => {
    it.setLoss(0.2);
    it.run(20 * MINUTE);
    it.setLoss(0);
  }),
  row("Machine a is cut off from the others for 20 s", [twoMachines, udp], (it) => {
    cutOff(it, it.podsOn("a"), 20 * SECOND);
  }),
  row("Machines and store are all cut off for 3 s", [machines], (it) => {
    for (const machine of new Set(it.placement.machines)) it.cutOff(it.podsOn(machine));
    loseStore(it, 3 * SECOND);
  }),
  row("A newcomer is cut off, and 1 s later the rest are lost", [witness, machines], (it) => {
    loseAllButNewcomer(it, () => it.run(SECOND));
  }),
  row("The same after 60 s, in which others come and go", [witness, machines], (it) => {
    loseAllButNewcomer(it, () => {
      for (let round = 0; round < 13; round++) {
        const brief = it.add(["a"]);
        it.run(4 * SECOND);
        it.kill(brief);
      }
      pause(it, it.add(["a"]), 2 * SECOND);
      it.run(6 * SECOND);
    });
  }),

  row("The store is away for 60 s", [witness], (it) => loseStore(it, MINUTE)),
  row("The same, and a follower restarts", [followers, witness], (it) => {
    loseStore(it, MINUTE, () => restartAfterCrash(it, it.followers.slice(0, 1)));
  }),
  row("The same, and the leader crashes", [witness], (it) => {
    loseStore(it, MINUTE, () => restartAfterCrash(it, [it.leader]));
  }),
  row("The same, 5 s after a follower's cut of 3 s", [followers, witness, udp, machines], (it) => {
    loseStoreAfterCuts(it, [5 * SECOND]);
  }),
  row("The same, if that cut was only one way", [followers, witness, udp, machines], (it) => {
    loseStoreAfterCuts(it, [5 * SECOND], { isOneWay: true });
  }),
  row("The same, after two cuts within 30 s", [followers, witness, udp, machines], (it) => {
    loseStoreAfterCuts(it, [25 * SECOND, 5 * SECOND]);
  }),
  row("The same, after scaling up and down twice", [witness], (it) => {
    scaleTwice(it);
    loseStore(it, MINUTE);
  }),
  row("The store is away for 3 min", [witness], (it) => loseStore(it, 3 * MINUTE)),
  row("The store loses the record", [witness], (it) => {
    it.world.register.erase();
    it.run(2 * MINUTE);
  }),
  row("The same, and a rollout follows after 90 s", [witness, few], (it) => {
    it.world.register.erase();
    it.run(90 * SECOND);
    rollOut(it);
    it.run(30 * SECOND);
  }),
];

/** Zones change only who votes. So their columns play just the events whose cost depends on that, which saves time. */
const IN_ZONES = new Set([
  "The leader crashes",
  "A rolling deploy",
  "Scaling down to the leader, without a signal",
  "Machine a is lost",
  "The zone of machines a and b is lost",
  "The leader and a voter elsewhere are lost",
  "The store is away for 60 s",
  "The same, and a follower restarts",
  "The same, and the leader crashes",
]);

/** Returns the events that apply to a placement. */
export function eventsFor(placement) {
  const events = placement.zones === undefined ? EVENTS : EVENTS.filter(({ name }) => IN_ZONES.has(name));
  return events.filter(({ needs }) => needs.every((need) => need(placement)));
}
