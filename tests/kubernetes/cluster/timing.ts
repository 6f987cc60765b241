/**
 * The members' timing in the scenes.
 *
 * @module
 */

/** The lease in ms. It is generous, because a dozen pods share the machine with the control plane. */
export const TIMEOUT: number = Number(Deno.env.get("DEMOCRACY_CLUSTER_TIMEOUT") || 4000);
/** The heartbeat interval in ms, in the same ratio as the library's defaults. */
export const INTERVAL: number = TIMEOUT / 5;
