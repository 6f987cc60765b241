/** Three fixed voters of any releases, in virtual time. */

import { Switchboard } from "../../../src/testing/switchboard.ts";
import { VirtualClock } from "../../../src/testing/virtual_clock.ts";
import { quiet } from "../../support/harness/members.ts";

export const MODULES = ["api/democracy", "host/platform", "ipc/port", "worker/serve"];
const PEERS = [1, 2, 3].map((port) => `127.0.0.1:${port}`);
export const today = Object.assign({}, ...await Promise.all(MODULES.map((path) => import(`../../../src/${path}.ts`))));

/** Starts a member with each of the `codes`. The first is the heaviest. */
export function clusterOf(...codes) {
  const clock = new VirtualClock(1);
  const switchboard = new Switchboard(clock);
  const members = [];
  const join = ({ Democracy, onPlatform, localPorts, serve }, index, more = {}) => {
    const source = PEERS[index];
    const start = () => {
      const [near, far] = localPorts();
      serve(far, (_, handlers) => Promise.resolve(switchboard.bind(source, handlers)), clock);
      return { ...near, terminate: () => Promise.resolve() };
    };
    const options = { id: source, source, peers: PEERS, weight: 3 - index, logger: quiet, broadcast: false, ...more };
    members[index] = new Democracy(onPlatform(options, { clock, start, scope: "mixed" }));
    return members[index];
  };
  codes.forEach((code, index) => join(code, index));
  const advance = (ms) => clock.run(ms, () => false);
  return {
    members,
    join,
    advance,
    failAfter: (ms) => new Promise((_, reject) => clock.after(ms, () => reject(new Error("The disk is full")))),
    [Symbol.asyncDispose]: () => Promise.all([...members.map((member) => member.close()), advance(5000)]),
  };
}
