// A lone member under local() that ends during a job. Takes a directory, and the way to end.
import process from "node:process";

const source = process.env.DEMOCRACY_MODULE;
const load = (name) => import(source ? new URL(`src/${name}/mod.ts`, source).href : `@polis/democracy/${name}`);
const { Democracy } = await import(source ?? "@polis/democracy");
const [{ runOnce }, { local }] = await Promise.all(["jobs", "witness"].map(load));
const [directory, way] = process.argv.slice(2);

// Stretches the exit's bound, which a starved machine would miss.
function exit() {
  const [{ wait }, now] = [Atomics, performance.now()];
  Atomics.wait = (cells, index, value, ms) => wait(cells, index, value, 30 * ms);
  performance.now = () => now;
  process.exit(7);
}

let finish;
// Without another task, this thread cannot write the outcome.
async function finishAndExit() {
  finish();
  for (let i = 0; i < 1000; i++) await null;
  exit();
}

if (way === "raise again") process.once("SIGTERM", () => process.kill(process.pid, "SIGTERM"));
const options = local("app", { directory });
const member = new Democracy({ ...options, timeout: 10_000, handOverOnExit: way !== "no hand-over" });
if (way !== "raise again") process.prependListener("SIGTERM", way === "finish" ? finishAndExit : exit);
const work = ({ signal }) => {
  setTimeout(way === "no signal" ? exit : () => process.kill(process.pid, "SIGTERM"));
  return new Promise((resolve) => signal.addEventListener("abort", finish = resolve));
};
const patience = way === "finish" ? 300_000 : 0;
// As a server does.
setInterval(() => {}, 1000);
member.lead(() => {}).then(() => runOnce(member, "job", work, { patience })).catch(() => {});
