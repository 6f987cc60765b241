/**
 * A worker that crashes on any message on the BroadcastChannel "mortal worker".
 *
 * @module
 */

import "../../../src/worker/main.ts";

new BroadcastChannel("mortal worker").onmessage = (): void => {
  throw new Error("It was told to die");
};
