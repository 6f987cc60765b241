// Adds one to the stored number, again and again, and logs each number that it has stored.
import { log, settings } from "./log.mjs";
import { local } from "./package/witness.js";

const { witness } = local("test", { directory: settings.directory });
const { signal } = new AbortController();
while (true) {
  const text = await witness.read("test", signal);
  const token = Number(text ?? 0) + 1;
  if (await witness.swap("test", text, String(token), signal)) log("stored", { token });
}
