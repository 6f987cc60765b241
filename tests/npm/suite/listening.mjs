// An idle member beside a listener of the application's, which exits with 7 if it is alone. Takes its habit.
import process from "node:process";

const { Democracy } = await import(process.env.DEMOCRACY_MODULE ?? "@polis/democracy");
const habits = {
  "replaces all others": () => process.removeAllListeners("SIGTERM").once("SIGTERM", exitIfLeft(0)),
  "counts the others": () => process.on("SIGTERM", exitIfLeft(1)),
};
const exitIfLeft = (count) => () => process.exit(process.listenerCount("SIGTERM") === count ? 7 : 1);

await new Democracy({ source: "127.0.0.1:0", peers: [], timeout: 60_000, signals: ["SIGTERM"] }).ready;
habits[process.argv[2]]();
setTimeout(() => process.kill(process.pid, "SIGTERM"));
