/**
 * What runs in a witness's thread.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { parentPort } from "../../ipc/port.ts";
import type { RelayCall } from "../../ipc/protocol.ts";
import type { ThreadAnswer, ThreadCommand, ThreadReport } from "../../ipc/witness_thread.ts";
import type { ThreadRecipe } from "../../ipc/thread_wiring.ts";
import type { Witness } from "../witness.ts";
import { WitnessRelay } from "../witness_relay.ts";

/** Serves the members that join. If `open` fails, the thread ends with its error. */
export function serveWitness<Store>(open: (recipe: ThreadRecipe<Store>) => Witness | Promise<Witness>): void {
  const members = new Map<number, { readonly relay: WitnessRelay; readonly left: AbortController }>();
  const port = parentPort<ThreadReport, ThreadCommand<Store>>();
  let opening: Witness | Promise<Witness>;
  port.receive(async (command) => {
    if ("store" in command) return void (opening = open(command));
    const [witness, { guest, request }] = [await opening, command];
    const member = members.get(guest);
    if (request.type === "join") {
      const left = new AbortController();
      // The application's thread has given the store's warnings.
      const user = { timeout: request.timeout, signal: left.signal, warn: (): void => {} };
      members.set(guest, { relay: new WitnessRelay(witness, request, SYSTEM_CLOCK, user), left });
      port.post({ type: "joined", guest });
    } else if (request.type === "leave") {
      members.delete(guest);
      member!.relay.stop();
      member!.left.abort();
    } else if (request.type === "exit") {
      member!.relay.finish(request.writes, (record) => port.post({ type: "exit", guest, record }));
    } else carryOut(member!.relay, request, (found) => port.post({ type: "answer", guest, call: request, ...found }));
  });
}

/** A nonce does not show which store it is in, so the record is read with it. */
function carryOut(
  relay: WitnessRelay,
  call: RelayCall,
  reply: (found: Pick<ThreadAnswer, "answer" | "record">) => void,
): void {
  const serve = (record?: string): void =>
    relay.serve(call, (answer) => reply({ answer, record: answer.type === "witness" ? answer.text : record }));
  if (call.type === "witness") serve();
  else relay.peek((record) => record === undefined ? reply({ answer: call, record }) : serve(record));
}
