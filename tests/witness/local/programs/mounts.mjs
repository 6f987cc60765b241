// Runs in a mount namespace of its own, and logs what members prove of each other through several mounts.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { log, settings } from "./log.mjs";

const root = dirname(settings.directory);
let count = 0;

function folder() {
  mkdirSync(`${root}/${++count}`);
  return `${root}/${count}`;
}

function mount(type, options) {
  const path = folder();
  execFileSync("mount", ["-t", type, "-o", options, type, path]);
  return path;
}

const overlay = (upper) => mount("overlay", `index=off,lowerdir=${folder()},upperdir=${upper},workdir=${folder()}`);

/** Starts a member, and resolves once it has looked at the others. */
async function start(path) {
  const name = (++count).toString(16).padStart(16, "0");
  const env = { SETTINGS: JSON.stringify({ ...settings, name, directory: `${path}/state`, isStore: true }) };
  const child = spawn(process.execPath, ["attached.mjs"], { env, stdio: "inherit" });
  const kill = () => (child.kill("SIGKILL"), once(child, "exit"));
  for (;; await sleep(10)) {
    const events = readFileSync(settings.log, "utf8").split("\n").slice(0, -1).map((line) => JSON.parse(line));
    const looked = events.find((event) => event.name === name && event.type === (path === unlisted ? "ready" : "ends"));
    if (looked !== undefined) return { name, gone: looked.ends?.gone, kill };
  }
}

async function isProved({ name }, path) {
  const { gone, kill } = await start(path);
  await kill();
  return gone.includes(name);
}

/** Restarts in place. Other processes take devices too, so it tries until the former one is where it should be. */
async function isProvedAfterRestart(isDeviceKept) {
  while (true) {
    const upper = folder();
    const before = overlay(upper);
    const { dev } = statSync(before);
    const member = await start(before);
    await member.kill();
    execFileSync("umount", [before]);
    let holder;
    do holder = isDeviceKept ? overlay(upper) : mount("tmpfs", "size=1m"); while (statSync(holder).dev < dev);
    if (statSync(holder).dev === dev) return await isProved(member, isDeviceKept ? holder : overlay(upper));
  }
}

const unlisted = mount("ramfs", "mode=700");
const found = {};

const upper = folder();
const running = await start(overlay(upper));
found.secondOverlay = await isProved(running, overlay(upper));
found.beneathOverlay = await isProved(running, upper);
await running.kill();
found.sameDevice = await isProvedAfterRestart(true);
found.formerDeviceReused = await isProvedAfterRestart(false);

await (await start(unlisted)).kill();
found.unlistedFileSystem = existsSync(`${unlisted}/state`);

const [volume, shared] = [folder(), folder()];
execFileSync("mount", ["--bind", volume, shared]);
const killed = await start(volume);
found.sharedWhileRunning = await isProved(killed, shared);
await killed.kill();
found.sharedAfterKill = await isProved(killed, shared);

writeFileSync(`${root}/stat`, readFileSync("/proc/stat", "utf8").replace(/^btime /mu, "btime 1"));
execFileSync("mount", ["--bind", `${root}/stat`, "/proc/stat"]);
found.restoredMachine = await isProved(killed, volume);

log("status", { message: JSON.stringify(found) });
