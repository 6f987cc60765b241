// Keeps three workers of node:cluster running.
import cluster from "node:cluster";

if (cluster.isPrimary) {
  for (let count = 0; count < 3; count++) cluster.fork();
  cluster.on("exit", () => cluster.fork());
} else {
  await import("./member.mjs");
}
