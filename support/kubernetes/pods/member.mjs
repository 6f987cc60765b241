/**
 * A pod that elects with this library. Each line is a time and `begins WHAT` or `ends WHAT`.
 *
 * `APPLICATION` may be the URL of a module that exports `work`, which adds shards or jobs, and `configure`, which
 * replaces the call to `kubernetes()`.
 */

import process from "node:process";

const { ACCOUNT, APPLICATION, LIBRARY } = process.env;
/** The time between two readiness probes, in ms. */
const PROBE = 250;

const load = (entry) => import(new URL(`${entry}.js`, LIBRARY));
const say = (event) => console.log(`${Date.now()} ${event}`);

const { Democracy } = await load("mod");
const { kubernetes } = await load("kubernetes");
const { work, configure = (optionsOf) => optionsOf() } = APPLICATION ? await import(APPLICATION) : {};
const democracy = new Democracy(await configure(() => kubernetes({ serviceAccount: ACCOUNT })));

const said = { lead: false, ready: false };

function report() {
  for (const [what, holds] of [["lead", democracy.isLeader()], ["ready", democracy.isReady()]]) {
    if (said[what] !== holds) say(`${holds ? "begins" : "ends"} ${what}`);
    said[what] = holds;
  }
}

democracy.on("elected", report);
democracy.on("resigned", report);
setInterval(report, PROBE);
process.once("SIGTERM", async () => {
  await democracy.close({ graceful: true });
  process.exit(0);
});

await democracy.ready;
work?.({ democracy, jobs: await load("jobs"), say });
