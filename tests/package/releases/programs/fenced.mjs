// A lone member whose work of each kind saves progress behind the fence. It prints what each has found, and ends within
// its runs, so that a member that gets their records repeats them.
import process from "node:process";

const { store: { kind, url }, wall, progress, records, hasNames } = JSON.parse(process.argv[2]);
Date.now = () => wall + Math.round(performance.now());
const { Democracy } = await import("@polis/democracy");
const { fence } = await import("@polis/democracy/fence");
const { jobAdmin, runOnce, schedule } = await import("@polis/democracy/jobs");

async function connect() {
  if (kind === "mysql") return (await import("mysql2/promise")).createConnection(url);
  const client = new (await import("pg")).default.Client(url);
  await client.connect();
  return client;
}

const found = {};
async function commit(name, context, options) {
  const client = await connect();
  await client.query("BEGIN");
  try {
    const fenced = await fence(client, context, options);
    await fenced.save({ [name]: progress });
    await client.query("COMMIT");
    found[name] = fenced.progress?.[name];
  } catch (error) {
    found[name] = error.code === "fenced" ? "refused" : error.message;
  }
}

const texts = { ...records };
const store = {
  read: (key) => Promise.resolve(texts[key]),
  swap: (key, expected, next) => Promise.resolve(texts[key] === expected && (texts[key] = next) === next),
};
// A worker would have the real clock.
const democracy = new Democracy({
  cluster: "billing",
  source: "127.0.0.1:0",
  peers: [],
  timeout: 3000,
  quorum: "none",
  isolation: "none",
});
const forLeaders = hasNames ? { name: "default" } : {};
await democracy.lead((lead) => commit("leader", lead, forLeaders));
await democracy.election("Bücher").lead((lead) => commit("named", lead, forLeaders));
const DECLARE = {
  once: (work) => runOnce(democracy, "once", work, { store }),
  scheduled: (work) => schedule(democracy, "scheduled", "* * * * * *", work, { store, catchUp: "all" }),
  triggered(work) {
    schedule(democracy, "triggered", "0 0 29 2 *", work, { store });
    if (records === undefined) jobAdmin(democracy).trigger("triggered");
  },
};
await Promise.all(
  Object.entries(DECLARE).map(([name, declare]) =>
    new Promise((resolve) => declare((run) => new Promise(() => resolve(commit(name, run)))))
  ),
);
process.stdout.write(JSON.stringify({ found, records: texts }), () => process.exit());
