/**
 * The code that runs on the witness's thread (see `../relay.ts`). Each member joins it with a number of its own.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { describeFailure } from "../../contracts/store_calls.ts";
import { parentPort } from "../../ipc/port.ts";
import type { RelayCall } from "../../ipc/protocol.ts";
import type { ThreadAnswer, ThreadCall, ThreadCommand, ThreadReport } from "../messages.ts";
import type { ThreadRecipe } from "../../contracts/thread_wiring.ts";
import type { Witness } from "../../contracts/witness.ts";
import { WitnessRelay } from "../relay.ts";
import { renewed } from "./renewal.ts";

const ELSEWHERE = "the main thread is blocked, and the witness's thread connects to another address or database";

type Reply = (found: Pick<ThreadAnswer, "answer" | "record">) => void;

/** The witness object that this thread opens for itself, with its own connection to the store. */
export interface ThreadWitness extends Witness {
  /**
   * Connects without creating anything in the store, and returns the connection's _destination_: a digest of the
   * address that it has reached and of its login, including the database.
   */
  findDestination?(key: string, signal: AbortSignal): Promise<string | undefined>;
}

/** A member that has joined. */
interface Guest {
  readonly cluster: string;
  readonly relay: WitnessRelay;
  readonly left: AbortController;
  /**
   * Whether this thread has made one of the calls by which the member gets its first record. Only then are the store's
   * warnings passed on, because a store gives some of them only to the connection that creates its table.
   */
  hasBegunHere: boolean;
}

/** Serves the members that join. If `open` fails, the thread ends with its error. */
export function serveWitness<Store>(
  open: (recipe: ThreadRecipe<Store>) => ThreadWitness | Promise<ThreadWitness>,
): void {
  const members = new Map<number, Guest>();
  const port = parentPort<ThreadReport, ThreadCommand<Store>>();
  let opening: ThreadWitness | Promise<ThreadWitness>;
  port.receive(async (command) => {
    if ("store" in command) {
      opening = open(command);
      return;
    }
    const witness = await opening;
    const { guest, request } = command;
    const member = members.get(guest);
    if (request.type === "join") {
      const left = new AbortController();
      const warn = (text: string): void => {
        if (members.get(guest)?.hasBegunHere) port.post({ type: "store-warning", guest, text });
      };
      const user = { timeout: request.timeout, signal: left.signal, warn };
      const relay = new WitnessRelay(witness, request, SYSTEM_CLOCK, user);
      members.set(guest, { cluster: request.cluster, relay, left, hasBegunHere: false });
      port.post({ type: "joined", guest });
    } else if (request.type === "leave") {
      members.delete(guest);
      member!.relay.stop();
      member!.left.abort();
    } else if (request.type === "exit") {
      member!.relay.finish(request.writes, (record) => port.post({ type: "exit", guest, record }));
    } else if (request.type === "renew") {
      member!.relay.update(request.renewal.key, (text) => renewed(text, request.renewal, SYSTEM_CLOCK.wall()));
    } else {
      const reply: Reply = (found) => port.post({ type: "answer", guest, call: request, ...found });
      const error = request.destination === undefined ? undefined : await checkDestination(witness, member!, request);
      if (error === undefined) carryOut(member!.relay, request, reply);
      else reply({ answer: { ...request, error }, record: undefined });
    }
  });
}

/**
 * Checks that this thread has connected to `call.destination`, which the application's thread has reached. Returns the
 * error text if it has not, because the call could then go to another database.
 */
async function checkDestination(witness: ThreadWitness, member: Guest, call: ThreadCall): Promise<string | undefined> {
  try {
    if (await witness.findDestination?.(member.cluster, member.left.signal) !== call.destination) return ELSEWHERE;
  } catch (error) {
    return describeFailure(error);
  }
  member.hasBegunHere = true;
}

/**
 * Makes the call, and replies with its answer and the cluster's record. The member believes the answer only if it
 * recognizes the record, which shows that this thread uses the same store. A call about an admission nonce does not
 * return the record, so the record is read first.
 */
function carryOut(
  relay: WitnessRelay,
  call: RelayCall,
  reply: Reply,
): void {
  const serve = (record?: string): void =>
    relay.serve(call, (answer) => reply({ answer, record: answer.type === "witness" ? answer.text : record }));
  if (call.type === "witness") serve();
  else relay.peek((record) => record === undefined ? reply({ answer: call, record }) : serve(record));
}
