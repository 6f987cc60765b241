// Stops its own process for longer than a lease, and prints the tokens that a thread sees before and after.
import { execFileSync } from "node:child_process";
import process from "node:process";
import { Democracy } from "@polis/democracy";
import { until } from "./support.mjs";
import { withViewer } from "./viewer.mjs";

// A loop on the main thread cannot end the lease before the view is read, so the view must detect the expiry itself.
const democracy = new Democracy({ source: "127.0.0.1:0", peers: [], interval: 50, timeout: 300, isolation: "none" });
await withViewer(democracy, async (look) => {
  const before = await until(() => look().token, "the thread to see a lead");
  execFileSync("sh", ["-c", `kill -STOP ${process.pid}; sleep 0.3; kill -CONT ${process.pid}`]);
  console.log(JSON.stringify([before, look().token]));
});
await democracy.close();
