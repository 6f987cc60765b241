/**
 * Reads a member's history as its page does.
 *
 * @module
 */

import { readStory, type Story } from "../../src/ui/page/change.ts";
import { Trace } from "../../src/ui/page/trace.ts";

/** Returns the history with which a stream of changes begins, and ends the stream. */
export async function storyFrom(response: Response): Promise<Story> {
  const reader = response.body!.getReader();
  const { value } = await reader.read();
  await reader.cancel();
  return readStory(/^data: (.*)$/mu.exec(new TextDecoder().decode(value))![1]!)!;
}

export function traceOf({ heading, changes }: Pick<Story, "heading" | "changes">): Trace {
  const trace = new Trace(heading.observer);
  for (const change of changes) trace.apply(change);
  return trace;
}
