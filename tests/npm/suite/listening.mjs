// An idle member beside a listener of the application's, which exits with 7 if it is alone. Takes its habit.
import process from "node:process";

const { Democracy } = await import(process.env.DEMOCRACY_MODULE ?? "@polis/democracy");
const habits = {
  "replaces all others": () => process.removeAllListeners("SIGTERM").once("SIGTERM", exitIfLeft(0)),
  "counts the others": () => process.on("SIGTERM", exitIfLeft(1)),
  "counts them during a close"() {
    member.close();
    process.on("SIGTERM", exitIfLeft(1)).emit("SIGTERM");
  },
  "leaves and comes back"() {
    const listener = exitIfLeft(1);
    process.on("SIGTERM", listener).off("SIGTERM", listener);
    setTimeout(() => process.kill === kill ? process.on("SIGTERM", listener) : process.exit(2));
  },
  "comes first, awaits, and counts them"() {},
};
const { kill } = process;
const exitIfLeft = (count) => () => process.exit(process.listenerCount("SIGTERM") === count ? 7 : 1);

if (process.argv[2].startsWith("comes first")) {
  process.once(
    "SIGTERM",
    () => Promise.resolve().then(() => process.kill === kill ? exitIfLeft(0)() : process.exit(2)),
  );
}
const member = new Democracy({ source: "127.0.0.1:0", peers: [], timeout: 60_000, signals: ["SIGTERM"] });
await member.ready;
habits[process.argv[2]]();
setTimeout(() => process.kill(process.pid, "SIGTERM"));
