// Starts an example. The first time, it builds the package from this clone and installs it there.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { claim, lock } from "./lock.mjs";

async function run(command, cwd, { needsLock = false } = {}) {
  const child = spawn(command, { cwd, shell: true, stdio: "inherit" });
  const withdraw = needsLock ? claim(child.pid) : undefined; // the child goes on if only this process is killed
  const wait = () => {}; // Ctrl-C reaches the child too, so wait for its end
  process.on("SIGINT", wait);
  const [status, signal] = await once(child, "exit");
  process.off("SIGINT", wait);
  withdraw?.();
  if (status !== 0) process.exit(status ?? 128 + (constants.signals[signal] ?? 0));
}

process.chdir(fileURLToPath(new URL(".", import.meta.url)));
const names = readdirSync(".").filter((name) => existsSync(`${name}/package.json`));
const name = process.argv[2];
if (!names.includes(name)) {
  console.error(`Usage: node examples/start.mjs ${names.join("|")}`);
  process.exit(2);
}

// This file is written last, so an install that was cut off is repeated. It also goes if npm prunes the package.
const installed = `${name}/node_modules/@polis/democracy/.installed`;
if (!existsSync(installed)) {
  const unlock = await lock();
  process.on("exit", unlock);
  if (!existsSync(installed)) {
    await run("npm run prepare", "..", { needsLock: true });
    const tarball = readdirSync("../npm").find((file) => file.endsWith(".tgz"));
    await run(`npm install --no-save --no-audit --no-fund ../../npm/${tarball}`, name, { needsLock: true });
    writeFileSync(installed, "");
  }
  unlock();
}
process.env.ONE_MACHINE = "true"; // lets an example use local() if it has no database and is not in a pod
await run(name === "postgres" && !process.env.DATABASE_URL ? "docker compose up" : "npm start", name);
