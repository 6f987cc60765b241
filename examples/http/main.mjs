// Every replica accepts orders, and only the leader saves them.
import { isIPv6 } from "node:net";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import express from "express";
import { Democracy } from "@polis/democracy";
import { drain, leaderMiddleware, leadOf } from "@polis/democracy/http";
import { kubernetes } from "@polis/democracy/kubernetes";
import { local } from "@polis/democracy/witness";

const { KUBERNETES_SERVICE_HOST: inPod, POD_IP: ip = "127.0.0.1", PORT = 8080, ONE_MACHINE } = process.env;
if (!inPod && ONE_MACHINE !== "true") {
  throw new Error("This is not a Kubernetes pod. To elect within one machine or container, set ONE_MACHINE=true");
}
const url = `http://${isIPv6(ip) ? `[${ip}]` : ip}:${PORT}`;

const democracy = new Democracy({
  ...(inPod ? kubernetes() : local("orders")),
  metadata: { url }, // followers forward to the leader's url
});
democracy.on("elected", () => console.log(`${url} leads`));
democracy.on("error", (error) => {
  console.error(error);
  process.exit(1); // the member has failed for good, so let the platform restart the process
});
await democracy.ready;

async function saveOrder(item, { token }) {
  await sleep(200); // your write, fenced with the token
  return { item, savedBy: url, token };
}

const app = express();
// Probes must not depend on leading, or a rollout would wait for the followers forever.
app.get("/healthz", (_request, response) => response.sendStatus(200));
app.get("/readyz", (_request, response) => response.sendStatus(democracy.isReady() ? 200 : 503));
// The parser comes second, because a follower cannot forward a body that has been read.
app.post("/orders", leaderMiddleware(democracy), express.json(), async (request, response) => {
  const item = request.body?.item;
  if (typeof item !== "string") return response.status(400).json({ error: "An order needs an item" });
  response.json(await saveOrder(item, leadOf(request)));
});
const server = app.listen(PORT, inPod ? undefined : ip);
server.on("listening", () => console.log(`Listening on ${url}`));

const stopping = new Promise((resolve) => process.on("SIGINT", resolve).on("SIGTERM", resolve));
stopping.then(async () => {
  await drain(democracy, server);
  process.exit(); // after your own clean-up
});
