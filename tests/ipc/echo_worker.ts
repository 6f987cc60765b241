/**
 * A worker that echoes messages and crashes on the message "die".
 *
 * @module
 */

import { parentPort } from "../../src/ipc/port.ts";

const port = parentPort<unknown, unknown>();
port.receive((message) => {
  if (message === "die") throw new Error("It was told to die");
  port.post(message);
});
