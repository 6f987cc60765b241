/** The columns of the table: where the replicas run, and with which of the package's own options. */

import { kubernetes } from "../../../src/kubernetes/mod.ts";
import { resolveOptions } from "../../../src/options/options.ts";
import { local, postgres, redis } from "../../../src/witness/mod.ts";

/** What the generated manifests tell a pod. Nothing connects to the server. */
const POD = {
  POD_NAME: "app-7d9c5-x2k4f",
  POD_IP: "127.0.0.1",
  POD_NAMESPACE: "shop",
  POD_UID: "6b1f0c2e-8a4d-4c7b-9e35-2f6d1a7c8b90",
  NODE_NAME: "a",
  DEMOCRACY_SERVICE: "app",
};
const SERVER = "https://127.0.0.1:1";

/**
 * A set-up has the settings that a member makes of its options, and what those do not show: whether the machine
 * `proves` the end of a process, and whether all members share one machine.
 */
function setUp(options, traits = {}) {
  return { settings: resolveOptions(options).settings, ...traits };
}

const inStore = (witness, traits) => setUp({ cluster: "shop", witness }, traits);

const KUBERNETES = setUp(kubernetes({ witness: true, server: SERVER, environment: POD }));
const POSTGRES = inStore(postgres("postgres://127.0.0.1:1/shop"), { proves: true });
const REDIS = inStore(redis("redis://127.0.0.1:1"), { proves: true });
const OWN_WITNESS = inStore({ read() {}, swap() {} });
const LOCAL = setUp(local("shop"), { proves: true, isOneMachine: true });
const FIXED = setUp({ source: "127.0.0.1:1", peers: ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] });

/** Each letter of `machines` is the machine of one replica. */
function on(machines, name, kind, more = {}) {
  return { name, machines: [...machines], ...kind, ...more };
}

/** The parts of the table, each with its columns. */
export const PARTS = {
  "Kubernetes with a witness": [
    ...["a", "ab", "aaa", "aab", "abc", "aabb", "abcde"].map((machines) => on(machines, machines, KUBERNETES)),
    on("abcdeabcde", "ten", KUBERNETES),
  ],
  "Kubernetes with a witness, in zones": ["ab|c", "ab|cd", "ab|cd|e"].map((name) => {
    const zones = name.split("|");
    return on(zones.join(""), name, KUBERNETES, { zones });
  }),
  "Other set-ups": [
    on("aab", "young", KUBERNETES, { isYoung: true }),
    on("aab", "shards", KUBERNETES, { shards: 6 }),
    on("abc", "Postgres", POSTGRES),
    on("abc", "no UDP", POSTGRES, { loss: 1 }),
    on("abc", "Redis", REDIS),
    on("aa", "own", OWN_WITNESS, { shards: 6 }),
    on("aaa", "local", LOCAL),
    on("abc", "fixed", FIXED, { isYoung: true }),
  ],
};

/** The columns that every change plays. A full run plays all. */
export const ON_EVERY_CHANGE = ["aab", "Postgres", "local", "fixed"];
