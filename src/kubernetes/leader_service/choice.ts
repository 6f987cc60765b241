/**
 * Reads `leaderService` from the options of `kubernetes()` or the pod's environment.
 *
 * @module
 */

import { describe } from "../../base/errors.ts";
import type { ObserveLead } from "../../options/lead_observer.ts";
import { withHidden } from "../../options/hidden_options.ts";
import { ApiClient, type ApiOptions } from "../api_client.ts";
import { type Environment, isName, type PodIdentity, textOf } from "../environment.ts";
import { formerLockIn } from "../former_lock/choice.ts";
import type { ListListener } from "../service_peers.ts";
import { OwnReadiness } from "./readiness.ts";
import { LeaderRoute } from "./route.ts";

/** The options of `kubernetes()` that choose the Service, or can conflict with it. */
type Given = ApiOptions & { readonly leaderService?: unknown; readonly formerLock?: unknown };

/** This pod, the name of the members' Service, and those whom the discovery gives that Service's lists. */
interface Members {
  readonly pod: PodIdentity;
  readonly service: string;
  readonly listeners: Set<ListListener>;
}

const MAX_SERVICE_NAME_LENGTH = 63;

/**
 * If `leaderService` is set, returns the options that make a member point that Service at its pod while it leads,
 * and leave the lead to others while its pod does not serve. Throws a TypeError if the setting is invalid.
 */
export function podLeaderService(given: Given, variables: Environment, { pod, service, listeners }: Members): object {
  const name = given.leaderService ?? textOf(variables, "DEMOCRACY_LEADER_SERVICE") ?? false;
  if (name === false) return {};
  const label = '"leaderService", or DEMOCRACY_LEADER_SERVICE,';
  if (!isName(name) || name.includes(".") || name.length > MAX_SERVICE_NAME_LENGTH) {
    throw new TypeError(
      `${label} must be the name of a Service, of at most ${MAX_SERVICE_NAME_LENGTH} lower-case letters, digits and "-", ` +
        `got ${describe(name)}`,
    );
  }
  if (name === service) throw new TypeError(`${label} must name another Service than the members', got "${name}"`);
  if (name === lockedEndpoints(given, variables, pod)) {
    throw new TypeError(
      `${label} must not have the name of the former lock, because Kubernetes deletes those Endpoints with the ` +
        `Service, got "${name}"`,
    );
  }
  const client = new ApiClient(given);
  const endpoint = { ...pod, uid: textOf(variables, "POD_UID"), node: textOf(variables, "NODE_NAME") };
  const observeLead: ObserveLead = (member) => {
    const route = new LeaderRoute({ client, name, pod: endpoint }, member);
    const readiness = new OwnReadiness();
    const listener: ListListener = (found, source) => member.setObstacle(readiness.isLastResortIn(found, source));
    listeners.add(listener);
    return {
      review: () => route.review(),
      stop: () => {
        listeners.delete(listener);
        route.stop();
      },
    };
  };
  return withHidden({}, { observeLead });
}

/**
 * Returns the name of the old pods' lock (`formerLock`), if that lock is an Endpoints object in this pod's namespace.
 */
function lockedEndpoints({ formerLock }: Given, variables: Environment, pod: PodIdentity): string | undefined {
  const text = formerLock ?? textOf(variables, "DEMOCRACY_FORMER_LOCK");
  if (text === undefined) return undefined;
  const { kind, name, namespace = pod.namespace } = formerLockIn(text, '"formerLock"');
  return kind === "endpoints" && namespace === pod.namespace ? name : undefined;
}
