// A member with a witness, a migration and a schedule. It prints what it leads and runs, and closes on SIGTERM.
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

const { store, cluster, port, wall, tick, newJob, pauses, ...options } = JSON.parse(process.argv[2]);
const realNow = Date.now;
if (wall !== undefined) Date.now = () => wall + Math.round(performance.now());
const { Democracy } = await import("@polis/democracy");
const { jobAdmin, runOnce, schedule } = await import("@polis/democracy/jobs");
const { denoKv, local, mongodb, mysql, postgres, redis, s3 } = await import("@polis/democracy/witness");

const say = (line) => console.log(JSON.stringify(line));
// All processes of a machine share this clock.
const now = () => Number(process.hrtime.bigint() / 1000n);

const SET_UPS = {
  async postgres({ url }) {
    const { default: pg } = await import("pg");
    return { cluster, witness: postgres(new pg.Pool({ connectionString: url })) };
  },
  async redis({ url }) {
    const { Redis } = await import("ioredis");
    return { cluster, witness: redis(new Redis(url)) };
  },
  mysql: async ({ url }) => ({ cluster, witness: mysql(url, { driver: await import("mysql2") }) }),
  mongodb: async ({ url }) => ({ cluster, witness: mongodb(url, { driver: await import("mongodb") }) }),
  denoKv: ({ url }) => ({ cluster, witness: denoKv(url) }),
  async s3({ config, bucket }) {
    const driver = await import("@aws-sdk/client-s3");
    // A signature needs the real time.
    const client = new driver.S3Client({ ...config, systemClockOffset: realNow() - Date.now() });
    return { cluster, witness: s3(client, { bucket, driver }) };
  },
  async kubernetes({ server, serviceAccount, namespace }) {
    const { kubernetes } = await import("@polis/democracy/kubernetes");
    const pod = { POD_NAME: `app-${port}`, POD_IP: "127.0.0.1", POD_NAMESPACE: namespace };
    const environment = { ...pod, POD_UID: crypto.randomUUID(), DEMOCRACY_SERVICE: cluster };
    return kubernetes({ server, serviceAccount, environment, port, witness: true });
  },
  local: ({ directory }) => local(cluster, { directory }),
};

const setUp = await SET_UPS[store.kind](store);
const started = now();
const democracy = new Democracy({ ...setUp, source: `127.0.0.1:${port}`, ...options });

// A stalled process hears late that its lease has run out, so a leadership ends at the last known deadline.
let deadline = 0;
const look = () => {
  const [at, remaining] = [now(), democracy.remaining()];
  if (remaining > 0) deadline = at + 1000 * remaining;
  return remaining > 0 ? at : undefined;
};
democracy.whileLeading(async ({ token, signal }) => {
  const at = look();
  if (at !== undefined) say({ type: "begin", name: "", token, at, waited: (at - started) / 1000 });
  if (!signal.aborted) await new Promise((resolve) => signal.addEventListener("abort", resolve));
  if (at !== undefined) say({ type: "end", name: "", token, at: Math.min(now(), deadline) });
});

if (pauses) schedule(democracy, "paused", "0 0 29 2 *", () => {});
Promise.all([
  pauses && jobAdmin(democracy).pause("paused"),
  runOnce(democracy, "migration", ({ attempt }) => say({ type: "migration", attempt })),
  newJob && runOnce(democracy, newJob, () => {}),
]).then(() => say({ type: "migrated" }), console.error);

if (tick !== undefined) {
  let firings = 0;
  schedule(democracy, "Bücher/tick", "* * * * * *", async ({ at, attempt, token }) => {
    say({ type: "firing", due: Number(at), attempt, token, at: now(), waited: (now() - started) / 1000 });
    await (++firings === tick.hangsAt ? new Promise(() => {}) : sleep(tick.takes));
  }, { catchUp: "all", timezone: "Europe/Rome" });
}

let lookedAt = now();
let lastView;
setInterval(() => {
  look();
  if (now() - lookedAt > 1000 * options.timeout / 4) say({ type: "stall" });
  lookedAt = now();
  const { voters, why } = democracy.quorum();
  const view = JSON.stringify({
    ...{ type: "view", isReady: democracy.isReady(), leader: democracy.leader()?.id, why },
    ...{ members: Object.keys(democracy.nodes()).length, voters: voters.map(({ source }) => source) },
  });
  if (view !== lastView) console.log(lastView = view);
}, 50);
process.once("SIGTERM", async () => {
  await democracy.close();
  if (tick && newJob) {
    const admin = jobAdmin(democracy);
    const paused = (await admin.list()).filter(({ isPaused }) => isPaused).map(({ name }) => name);
    say({ type: "control", paused, history: (await admin.history("Bücher/tick")).map(({ startedAt }) => startedAt) });
  }
  process.stdout.write("", () => process.exit());
});
