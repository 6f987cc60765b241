/**
 * `democracy cordon` and `democracy uncordon`: take a running member out of all elections, and let it back in.
 *
 * @module
 */

import type { ValuesOf } from "../settings/setting.ts";
import type { CORDON_SETTINGS } from "../settings/settings.ts";
import { UNAVAILABLE } from "../errors/exit_codes.ts";
import { askSidecar } from "../http/sidecar_client.ts";
import { complain, say } from "../output/terminal.ts";
import { UsageError } from "../errors/usage_error.ts";

type CordonAnswer = { readonly id: string; readonly eligible: boolean } | { readonly error: string };

/** Sends the command to a sidecar; resolves with the exit code. */
export async function cordon(
  command: "cordon" | "uncordon",
  { http, resignToken }: ValuesOf<typeof CORDON_SETTINGS>,
): Promise<number> {
  // The token is written into an HTTP header unescaped, so it must have no line breaks or other special characters.
  if (typeof resignToken !== "string" || !/^[!-~]+$/u.test(resignToken)) {
    throw new UsageError(
      `Cannot ${command} without the sidecar's token, in ASCII without spaces: set DEMOCRACY_RESIGN_TOKEN or --resign-token`,
    );
  }
  const request = { method: "POST", headers: { authorization: `Bearer ${resignToken}` } } as const;
  const answer = await askSidecar(http, `/${command}`, isCordonAnswer, request);
  if (answer === undefined) return UNAVAILABLE;
  if ("error" in answer) {
    complain(`Cannot ${command}: ${answer.error}`);
    return 1;
  }
  if (answer.eligible) say(`${answer.id} may lead again`);
  else if (command === "cordon") say(`${answer.id} is cordoned: it votes, but does not lead`);
  else say(`${answer.id} is uncordoned, but does not lead until its check passes`);
  return 0;
}

function isCordonAnswer(body: unknown): body is CordonAnswer {
  return typeof body === "object" && body !== null && ("eligible" in body || "error" in body);
}
