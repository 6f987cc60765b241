// A preload that changes what the system says, to stand in for macOS, a container or another machine.
import childProcess from "node:child_process";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";
import os from "node:os";
import process from "node:process";
import { settings } from "./log.mjs";

const { uptime } = os;
const { openSync, readFileSync, statfsSync } = fs;
const { isElsewhere, isRestored, isRemote, ignoresLocks, pids, hostName, bootedAt, isBacklogFull } = settings;

if (process.platform === "linux") {
  Object.defineProperty(process, "platform", { value: "darwin" });
  childProcess.execFileSync = (_, args) =>
    args.includes("kern.bootsessionuuid") ? `${isElsewhere ? "0" : "1"}E6FFEBE-1111-2222-3333-444455556666\n` : "";
  fs.readFileSync = (path, ...rest) => readFileSync(String(path).startsWith("/proc/") ? "" : path, ...rest);
  fs.statfsSync = (path) => ({ ...statfsSync(path), type: isRemote && path !== "/" ? 2 : 26 });
  fs.promises.statfs = (path) => new Promise((resolve) => resolve(fs.statfsSync(path)));
} else if (isRemote) {
  fs.promises.realpath = () => Promise.resolve("\\\\server\\profiles");
}
if (isElsewhere || hostName) os.hostname = () => hostName ?? "elsewhere";
if (isRestored) os.uptime = () => uptime() - 4;
if (bootedAt) os.uptime = () => Date.now() / 1000 - bootedAt;
if (isBacklogFull) net.connect = () => new net.Socket().destroy(Object.assign(new Error(), { code: "ECONNREFUSED" }));
if (ignoresLocks) fs.openSync = (path, flags) => openSync(path, typeof flags === "number" ? flags & 0xffff : flags);
if (pids !== undefined) {
  process.kill = () => {
    if (pids === "hidden") throw Object.assign(new Error("kill ESRCH"), { code: "ESRCH" });
  };
}
syncBuiltinESMExports();
