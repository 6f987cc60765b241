/** One process of the ledger's service. It signals itself at the point that the table `faults` names. */

import { once } from "node:events";
import { ClosedError, Democracy, type LeadContext } from "../../mod.ts";
import { fence, FencedError } from "../../src/fence/mod.ts";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { postgres } from "../../src/witness/mod.ts";
import { openPool, pg } from "../witness/postgres_clients.ts";
import { QUICK } from "../../support/harness/members.ts";
import { sleep } from "../../support/harness/waiting.ts";

/** Longer than the lease, so that a successor meets the transaction of a frozen replica. */
const IDLE_TIMEOUT = QUICK.timeout + 1000;

const { url, works, isFenced = true, quorum } = JSON.parse(Deno.args[0]!);
const pool = openPool(url).on("connect", (client) => client.on("error", () => {}));
const democracy = new Democracy({
  ...QUICK,
  cluster: "ledger",
  source: "127.0.0.1:0",
  signals: ["SIGTERM"],
  patience: 30_000,
  ...quorum
    ? { quorum, peers: [] }
    : { witness: postgres(url, { proofs: false, driver: pg }), outage: 3 * QUICK.timeout },
});

/** Returns the function to call at each point of one transaction. */
async function takeFault(work: string) {
  const { rows: [fault] } = await pool.query("DELETE FROM faults WHERE work = $1 RETURNING *", [work]);
  /** Leaves the fault to the next transaction, if this one was refused or had no entry whose commit could be held. */
  const putBack = async (): Promise<void> => {
    if (fault?.point === undefined) return;
    await pool.query("INSERT INTO faults VALUES ($1, $2, $3)", [work, fault.point, fault.signal]);
  };
  return Object.assign((point: string): void => {
    if (point !== fault?.point) return;
    fault.point = undefined;
    console.log(`${work} halts`);
    Deno.kill(Deno.pid, fault.signal);
  }, { holdsCommit: fault?.point === "within the commit", putBack });
}

/**
 * Books the keys that follow the progress, by a read-modify-write that only the fence protects. It ignores the signal,
 * and tries again after the idle limit. Returns whether there were any keys.
 */
async function book(work: string, context: LeadContext, keysAfter: (last: number) => number[]): Promise<boolean> {
  const reach = await takeFault(work);
  reach("before the fence");
  const tx = await pool.connect();
  const onNotice = (): void => reach("within the commit");
  try {
    await tx.on("notice", onNotice).query("BEGIN");
    const name = work === "leader" ? "entries" : undefined;
    const fenced = isFenced ? await fence<number>(tx, context, { name, idleTimeout: IDLE_TIMEOUT }) : undefined;
    const keys = keysAfter(fenced?.progress ?? 0);
    const { rows: [{ balance }] } = await tx.query("SELECT balance FROM accounts WHERE work = $1", [work]);
    if (keys.length > 0) await fenced?.save(keys.at(-1)!);
    reach("before the write");
    await tx.query("UPDATE accounts SET balance = $2 WHERE work = $1", [work, balance + keys.length]);
    const entry = [work, keys, context.token, reach.holdsCommit];
    await tx.query("INSERT INTO entries SELECT $1, unnest($2::float8[]), $3, $4", entry);
    await tx.query("COMMIT");
    reach("after the commit");
    console.log(keys.length > 0 ? `${work} books ${keys[0]}` : `${work} finds it done`);
    tx.off("notice", onNotice).release();
    await reach.putBack();
    return keys.length > 0;
  } catch (error) {
    tx.release(true);
    await reach.putBack();
    if (/idle-in-transaction|connection|ECONNRESET|EPIPE/iu.test(String(error))) return book(work, context, keysAfter);
    // The signal ends a wait for the row, so the fence has neither admitted nor refused this transaction.
    if (error === context.signal.reason && !(error instanceof FencedError)) return book(work, context, keysAfter);
    if (error instanceof FencedError) console.log(`${work} is refused`);
    throw error;
  }
}

function pay(work: string, run: LeadContext & { at: Date }): Promise<boolean> {
  console.log(`${work} owes ${run.at.getTime()}`);
  return book(work, run, (last) => last === 0 ? [run.at.getTime()] : []);
}

const WORKS = {
  leader: () =>
    democracy.whileLeading(async (lead) => {
      for (; !lead.signal.aborted; await sleep(100)) await book("leader", lead, (last) => [last + 1]);
    }),

  credits: () => schedule(democracy, "credits", "* * * * * *", (run) => pay("credits", run), { catchUp: "all" }),

  bonus: () =>
    schedule(democracy, "bonus", "*/3 * * * * *", async (run) => {
      await pay("bonus", run);
      if (run.at.getTime() % 3000 !== 0 || run.attempt > 2) return;
      if (run.attempt === 2) await jobAdmin(democracy).trigger("bonus");
      throw new Error("The mail was not sent");
    }, { retries: 2, backoff: 300 }),

  backfill: () =>
    runOnce(democracy, "backfill", async (run) => {
      const batchAfter = (last) => last < 10_000 ? Array.from({ length: 100 }, (_, index) => last + index + 1) : [];
      for (let batch = 1; !run.signal.aborted; batch++) {
        if (batch === 30) {
          console.log("backfill awaits a deploy");
          await once(run.signal, "abort");
        }
        if (!await book("backfill", run, batchAfter)) return;
      }
    }, { patience: 0 }).then(() => console.log("backfill has succeeded"), (error) => {
      if (!(error instanceof ClosedError)) throw error;
    }),
};

await democracy.ready;
for (const work of works) WORKS[work]();
while (!democracy.isReady()) await sleep(20);
console.log("ready");
