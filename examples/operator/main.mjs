import { createServer } from "node:http";
import process from "node:process";
import { Democracy } from "@polis/democracy";
import { kubernetes } from "@polis/democracy/kubernetes";
import { Controller, summary, TIME_LIMIT } from "./controller.mjs";
import { informer, list, read, reconcile } from "./upstreams.mjs";

const democracy = new Democracy({ ...kubernetes(), patience: TIME_LIMIT + 5000 });
democracy.on("elected", ({ token }) => console.log(`I lead, with token ${token}`));

createServer(({ url }, response) => {
  response.statusCode = url === "/readyz" && !democracy.isReady() ? 503 : 200;
  response.end();
}).listen(4040);

process.on("SIGTERM", async () => {
  await democracy.close({ graceful: true });
  process.exit();
});

// Every member watches for as long as it lives. An informer stops at its first error.
const watch = () => informer.start().catch(watchAgain);
function watchAgain(error) {
  console.error(`Cannot watch: ${summary(error)}`);
  setTimeout(watch, 5000);
}
informer.on("error", watchAgain);
watch();

const controller = new Controller(democracy, { informer, list, read, reconcile });
await democracy.whileLeading((lead) => controller.run(lead), { backoff: { longest: 10_000 } });
