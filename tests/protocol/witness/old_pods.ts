/** Members beside old pods that follow client-go's rules, in virtual time. */

import { formerLockIn } from "../../../src/kubernetes/former_lock/choice.ts";
import { FormerLock } from "../../../src/kubernetes/former_lock/former_lock.ts";
import { withFormerLock } from "../../../src/options/former_lock.ts";
import { VIRTUAL_EPOCH } from "../../../src/testing/virtual_clock.ts";
import { LockServer } from "../../kubernetes/fake/lock_server.ts";
import { fleet } from "./fleet.ts";

/** Like an old version of client-go, it waits for its own duration. It compares no times. */
function oldPod(scene, name, seconds) {
  const { network, server } = scene;
  let [seen, seenAt, renewals, runs] = [undefined, 0, 0, true];
  const pod = {
    leads: () => runs && server.record?.holderIdentity === name,
    kill: () => runs = false,
    release() {
      if (pod.leads()) server.record = { holderIdentity: "", leaseDurationSeconds: 1 };
      runs = false;
    },
  };
  const turn = () => {
    if (!runs) return;
    const { holderIdentity: holder, leaseTransitions, leaderTransitions, renewals: count } = server.record ?? {};
    const text = [holder, server.kind === "lease" ? leaseTransitions : leaderTransitions, count].join();
    if (text !== seen) [seen, seenAt] = [text, network.now];
    if (!holder || holder === name || network.now - seenAt >= seconds * 1000) {
      const renewTime = new Date(VIRTUAL_EPOCH + network.now).toISOString();
      server.record = { holderIdentity: name, leaseDurationSeconds: seconds, renewals: ++renewals, renewTime };
    }
    network.sleep(500).then(turn, () => {});
  };
  turn();
  scene.registry.set("10.0.9.1:7000", true);
  return pod;
}

/** A fleet whose `join` starts a member with the former lock, and whose `old` starts an old pod. `via` wraps requests. */
export function moving(kind = "lease") {
  const scene = fleet();
  const { network } = scene;
  const formerLock = formerLockIn(`${kind}/old`, "lock");
  const server = new LockServer(kind);
  const send = (request) => network.sleep(server.delay()).then(() => server.serve(request));
  const clock = {
    now: () => network.now,
    wall: () => VIRTUAL_EPOCH + Math.floor(network.now),
    after: (ms, act) => (network.sleep(ms).then(act, () => {}), () => {}),
  };
  const lock = (via = (send) => send()) =>
    new FormerLock(scene.witness, { request: (request) => via(() => send(request)) }, {
      name: "app",
      namespace: "shop",
      formerLock,
    }, clock);
  const join = ({ via, ...options } = {}) => {
    const witness = Object.assign(lock(via), { jobs: scene.witness });
    const terms = {
      ...formerLock,
      heldSince: () => witness.heldSince(),
      gapStart: () => witness.gapStart(),
      checkFencing() {},
    };
    return scene.start({ ...withFormerLock({ witness }, terms), ...options });
  };
  const old = (name = "old-0", seconds = formerLock.duration / 1000) => oldPod(scene, name, seconds);
  return Object.assign(scene, { server, lock, join, old, duration: formerLock.duration });
}
