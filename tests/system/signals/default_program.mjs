// A program that sets no option about its end. Takes the habit, and the fixed voter's address or the witness's directory.
// It prints "up" when it is ready for SIGTERM, and then what it gets done.
import { once } from "node:events";
import { writeSync } from "node:fs";
import { createServer } from "node:http";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { Democracy } from "@polis/democracy";
import { drain, onLeader } from "@polis/democracy/http";
import { runOnce } from "@polis/democracy/jobs";
import { local } from "@polis/democracy/witness";

const [habit, place] = process.argv.slice(2);
const say = (word) => void writeSync(1, `${word}\n`);
const setUp = place.startsWith("127.") ? { source: place, peers: [place] } : local("app", { directory: place });
const democracy = new Democracy({
  timeout: 3000,
  quarantine: place.startsWith("127.") ? "until-idle" : undefined,
  ...setUp,
});
const never = democracy.election("never", { settle: 600_000 });
const waitForLead = () => never.lead(() => {});

await new Promise((begun) =>
  democracy.whileLeading(({ signal }) => {
    signal.onabort = () => (say("aborted"), sleep(300).then(() => say("saved")));
    begun();
    return once(signal, "abort");
  })
);

function closeSoonAfter(state) {
  process.on("SIGTERM", () => sleep(200).then(() => (say(state()), democracy.close())));
}

const HABITS = {
  "has no listener"() {},
  "waits in lead()": waitForLead,
  "waits in lead(), and closes in a listener"() {
    process.on("SIGTERM", () => democracy.close());
    return waitForLead();
  },
  async "drains"() {
    const server = createServer().listen(0, "127.0.0.1");
    await once(process, "SIGTERM");
    setTimeout(() => say(democracy.isLeader() ? "leads" : "has closed"), 200);
    await drain(democracy, server, { delay: 1000 });
    process.exit();
  },
  "goes on in a listener": () => closeSoonAfter(() => democracy.isReady() ? "is open" : "has closed"),
  "has routes, and goes on in a listener"() {
    onLeader(democracy, () => new Response());
    closeSoonAfter(() => democracy.isLeader() ? "leads" : "has closed");
  },
  async "retries lead() at once"() {
    for (;;) await waitForLead().catch(() => {});
  },
  async "retries whileLeading() at once"() {
    for (;;) await never.whileLeading(() => {});
  },
  async "retries runOnce() at once"() {
    for (;;) await runOnce(democracy, "job", () => Promise.reject(new Error("No"))).catch(() => {});
  },
  "publishes all the time": () => void setInterval(() => democracy.publish("news", 1), 1),
  "exits if its listener is alone"() {
    process.once("SIGTERM", () => process.listenerCount("SIGTERM") === 0 && process.exit(7));
  },
  "exits during a request"() {
    void onLeader(democracy, () => new Promise(() => {}))(new Request("http://app.example/"));
    process.on("SIGTERM", () => process.exit(7));
  },
};
const ended = HABITS[habit]();
say("up");
await ended;
