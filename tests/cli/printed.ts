/** Runs a command's function in this process. */

import process from "node:process";

/** Resolves with the exit code that `command` returns, and with what it has printed. */
export async function printedBy(command) {
  const output = { stdout: "", stderr: "" };
  const names = Object.keys(output);
  for (const name of names) process[name].write = (text) => (output[name] += text, true);
  try {
    return { code: await command(), ...output };
  } finally {
    for (const name of names) delete process[name].write;
  }
}
