/**
 * The two Leases of a pod, on a stand-in for the API server. Each seat has its own namespace.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../../../src/base/clock.ts";
import { callStore } from "../../../src/contracts/store_calls.ts";
import { withTraits } from "../../../src/contracts/store_traits.ts";
import type { Witness } from "../../../src/contracts/witness.ts";
import { LeaseWitness } from "../../../src/kubernetes/lease_witness.ts";
import { FakeApiServer, type Fault as Answer, statusOf } from "../../kubernetes/fake/api_server.ts";
import type { Fault, Opened, Seat, Servers, Store } from "./store.ts";

function open({ name, port }: Seat, { primary }: Servers): Opened {
  const api = { server: `https://127.0.0.1:${port}`, serviceAccount: primary.folder, environment: {} };
  const voters = new LeaseWitness({ ...api, name: "app", jobs: "app.jobs", namespace: name });
  const leaseOf = (key: string): Witness => key === name ? voters : voters.jobs;
  const witness: Witness = {
    jobs: voters.jobs,
    read: (key, signal) => leaseOf(key).read(key, signal),
    swap: (key, ...rest) => leaseOf(key).swap(key, ...rest),
  };
  return {
    // A Lease learns of a member from its first call.
    witness: withTraits(witness, {
      attach: async (user) => {
        const limits = { ...user, user, clock: SYSTEM_CLOCK, priority: "voters" } as const;
        await callStore(voters, limits, (store) => store.read(name)).catch(() => {});
      },
    }),
  };
}

export const LEASE: Store = {
  name: "Lease",
  needs: [],
  without: ["noPassword", "lockedRows", "lockedTable", "replica"],
  clients: { "pod": { open } },
  async start(stack) {
    const api = stack.use(await FakeApiServer.start());
    const answers = new Map<string, Answer>();
    api.fault = ({ path }) => answers.get(path.split("/")[5]!);
    const answering = (answer: Answer): Fault => ({ name }) => {
      answers.set(name, answer);
      return () => answers.delete(name);
    };
    return {
      port: api.port,
      primary: api,
      faults: {
        wrongPassword: answering({ status: 401, body: statusOf(401, "Unauthorized") }),
        failingCalls: answering({ status: 500, body: statusOf(500, "InternalError") }),
        full: answering({ status: 429, body: "Too many requests", retryAfter: 1 }),
      },
    };
  },
};
