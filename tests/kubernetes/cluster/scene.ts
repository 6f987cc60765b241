/**
 * What a scenario consists of, and the usual outcomes.
 *
 * @module
 */

import type { Json } from "../../../support/kubernetes/admin_client.ts";
import type { Application } from "./application.ts";
import type { KubernetesCluster } from "./cluster.ts";
import type { Expectation } from "./judge.ts";
import { INTERVAL, TIMEOUT } from "./timing.ts";

/** A scenario to run against an application. */
export interface Scene {
  readonly name: string;
  /** Options for `democracy manifests`. Defaults to API discovery with a Lease, in Node. */
  readonly values?: Json;
  /** Whether the default run includes this scene. It has one for each kind of fault. */
  readonly short?: boolean;
  /** Whether it disrupts the cluster itself, so that no other scene may run meanwhile. */
  readonly alone?: boolean;
  /** Starts the application. Defaults to applying the manifests. */
  readonly start?: (app: Application, cluster: KubernetesCluster) => Promise<void>;
  /** Disrupts the application once it has a leader. */
  readonly play?: (app: Application, cluster: KubernetesCluster) => Promise<void>;
  /** If omitted, the scene ends after `start`, and only safety is judged. */
  readonly expected?: Expectation;
}

/** The leader hands over. */
export const GRACEFUL: Expectation = { timeout: TIMEOUT, longest: TIMEOUT / 2, moves: 1 };
/** The leader ends without a word. */
export const CRASH: Expectation = { ...GRACEFUL, longest: TIMEOUT + 2 * INTERVAL };
/** Any number of moves is fine, because the judge asks for a leader that ended at each. */
export const HAND_OVERS: Expectation = { ...GRACEFUL, moves: Infinity };
/** The leader of two pods ends without a word, so the other needs the witness. */
export const OF_TWO: Expectation = { ...GRACEFUL, longest: 1.5 * TIMEOUT };
/** The leader stays. */
export const UNTOUCHED: Expectation = { ...GRACEFUL, moves: 0 };
