/** What the tests of the state file share. */

import type { SavedState } from "../../src/core/saved_state.ts";
import { skipIf } from "../tools.ts";

export const OWNER = { cluster: "shop", member: "m1", address: "127.0.0.1:7001", boot: "00000000000000a1" };
export const NEXT = { ...OWNER, boot: "00000000000000a2" };
export const STATE: SavedState = {
  term: 7,
  votes: [["größe\n", 7, "00000000000000b1"]],
  timeout: 1000,
  quarantine: 0,
  electorate: "2 of 3, 1",
};

/** Registers a test that gets the path of a file in a new folder. */
export function test(title: string, body: (path: string) => void | Promise<void>, lack?: string | false): void {
  Deno.test(skipIf(lack, `state file: ${title}`), async () => {
    const folder = await Deno.makeTempDir();
    try {
      await body(`${folder}/state`);
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  });
}
