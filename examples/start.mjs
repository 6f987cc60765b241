// Starts an example. The first time, it builds the package from this clone and installs it there.
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { constants } from "node:os";
import process from "node:process";
import { fileURLToPath } from "node:url";

function run(command, cwd) {
  const { status, signal } = spawnSync(command, { cwd, shell: true, stdio: "inherit" });
  if (status !== 0) process.exit(status ?? 128 + (constants.signals[signal] ?? 0));
}

process.chdir(fileURLToPath(new URL(".", import.meta.url)));
const names = readdirSync(".").filter((name) => existsSync(`${name}/package.json`));
const name = process.argv[2];
if (!names.includes(name)) {
  console.error(`Usage: node examples/start.mjs ${names.join("|")}`);
  process.exit(2);
}

process.on("SIGINT", () => {}); // Ctrl-C reaches the example too, so wait for its end
if (!existsSync(`${name}/node_modules/@polis/democracy/package.json`)) {
  run("npm run prepare", "..");
  const tarball = readdirSync("../npm").find((file) => file.endsWith(".tgz"));
  run(`npm install --no-save --no-audit --no-fund ../../npm/${tarball}`, name);
}
run(name === "postgres" && !process.env.DATABASE_URL ? "docker compose up" : "npm start", name);
