/** Three fixed voters in virtual time. Unlike in a `memoryNetwork`, they can be paused, and be of any release. */

import { Switchboard } from "../../src/testing/switchboard.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { quiet } from "../../support/harness/members.ts";

export const MODULES = ["api/democracy", "host/platform", "ipc/port", "worker/serve", "jobs/mod"];
const PEERS = [1, 2, 3].map((port) => `127.0.0.1:${port}`);
export const today = Object.assign({}, ...await Promise.all(MODULES.map((path) => import(`../../src/${path}.ts`))));

/** Starts a member with each of the `codes`. The first is the heaviest. */
export function clusterOf(...codes) {
  const clock = new VirtualClock(1);
  const switchboard = new Switchboard(clock);
  const members = [];
  const resumesAt = [];
  const join = ({ Democracy, onPlatform, localPorts, serve }, index, more = {}) => {
    const source = PEERS[index];
    const whenRunning = (run) =>
      clock.now() < resumesAt[index] ? clock.after(resumesAt[index] - clock.now(), run) : run();
    const own = {
      now: () => clock.now(),
      wall: () => clock.wall(),
      jitter: () => clock.jitter(),
      after(ms, run) {
        let isCancelled = false;
        const cancel = clock.after(ms, () => whenRunning(() => isCancelled || run()));
        return () => {
          isCancelled = true;
          cancel();
        };
      },
    };
    const bind = (_, handlers) => {
      const onDatagram = (...datagram) => whenRunning(() => handlers.onDatagram(...datagram));
      return Promise.resolve(switchboard.bind(source, { ...handlers, onDatagram }));
    };
    const start = () => {
      const [near, far] = localPorts();
      serve(far, bind, own);
      return { ...near, terminate: () => Promise.resolve() };
    };
    const options = { id: source, source, peers: PEERS, weight: 3 - index, logger: quiet, broadcast: false, ...more };
    members[index] = new Democracy(onPlatform(options, { clock: own, start, scope: "mixed" }));
    return members[index];
  };
  codes.forEach((code, index) => join(code, index));
  const advance = (ms) => clock.run(ms, () => false);
  return {
    members,
    join,
    advance,
    clock,
    /** Holds back the timers and datagrams of these members for `ms`, and resolves at the end. */
    pause(paused, ms) {
      for (const member of paused) resumesAt[members.indexOf(member)] = clock.now() + ms;
      return advance(ms);
    },
    failAfter: (ms) => new Promise((_, reject) => clock.after(ms, () => reject(new Error("The disk is full")))),
    [Symbol.asyncDispose]: () => Promise.all([...members.map((member) => member.close()), advance(5000)]),
  };
}
