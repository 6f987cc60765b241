/**
 * What runs in a witness's thread.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { parentPort } from "../../ipc/port.ts";
import type { RelayCall } from "../../ipc/protocol.ts";
import type { Witness } from "../witness.ts";
import { WitnessRelay } from "../witness_relay.ts";

/** From the application's thread. Calls come straight from the member's loop, through `port`. */
export type ThreadCommand<Store> =
  | {
    readonly type: "join";
    readonly id: number;
    readonly store: Store;
    readonly cluster: string;
    readonly timeout: number;
    readonly port: MessagePort;
  }
  | { readonly type: "leave"; readonly id: number };

/** Serves the members that join. If `open` fails, the thread ends with its error. */
export function serveWitness<Store>(open: (store: Store) => Witness | Promise<Witness>): void {
  const members = new Map<number, () => void>();
  let opening: Witness | Promise<Witness> | undefined;
  parentPort<never, ThreadCommand<Store>>().receive(async (command) => {
    if (command.type === "join") opening ??= open(command.store);
    const witness = await opening!;
    if (command.type === "leave") return members.get(command.id)?.();
    const { id, port, timeout } = command;
    const left = new AbortController();
    // The application's thread has given the store's warnings.
    const relay = new WitnessRelay(witness, command, SYSTEM_CLOCK, { timeout, signal: left.signal, warn: () => {} });
    port.onmessage = ({ data }: MessageEvent<RelayCall>): void =>
      relay.serve(data, (answer) => port.postMessage(answer));
    members.set(id, () => {
      members.delete(id);
      relay.stop();
      left.abort();
      port.close();
    });
  });
}
