/** The recipe of docs/guides/edited-schedules.md, on Postgres with three replicas. */

import { assert, assertEquals, assertNotEquals, assertRejects } from "@std/assert";
import pg from "npm:pg@8";
import { docBlock } from "../../../../support/harness/doc_pages.ts";
import { freeAddresses } from "../../../../support/harness/addresses.ts";
import { missingServer, startPostgres } from "../../../../support/harness/servers.ts";
import { skipIf } from "../../../tools.ts";
import { Project } from "../project.ts";

const RECIPE = "user_schedules.mjs";
const table = await docBlock("sql", "CREATE TABLE schedules");
const recipe = await docBlock("js", "// user_schedules.mjs");

/** The first day of a month that is half a year away, so that a row is due only when the test says so. */
const now = new Date();
const FAR = new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + 6));
const yearlyAt = (hour) => `0 ${hour} 1 ${FAR.getUTCMonth() + 1} *`;
const farAt = (hour) => new Date(FAR.getTime() + hour * 3_600_000);
/** A due time long ago, with more digits than a `Date` has. */
const PAST = "2020-01-01 09:00:00.123456+00";

/** The replicas, their table, and the recipe's `saveSchedule`. */
class Service {
  replicas = [];

  constructor(project, url, pool, saveSchedule) {
    Object.assign(this, { project, url, pool, saveSchedule });
  }

  start(source) {
    const options = JSON.stringify({
      source,
      interval: 100,
      timeout: 5000,
      patience: 10_000,
      quarantine: "until-idle",
    });
    const child = this.project.start(["node", "replica.mjs"], { DATABASE_URL: this.url, OPTIONS: options });
    this.replicas.push(child);
    return child;
  }

  /** Returns how a replica has ended. Signal it with `Deno.kill`, because `child.kill` sets `signalCode` at once. */
  async ended(pid) {
    const child = this.replicas.find((child) => child.pid === pid);
    await this.project.until("the replica has ended", () => child.exitCode !== null || child.signalCode !== null);
    return child.exitCode ?? child.signalCode;
  }

  joined({ pid }) {
    return this.project.until("it has joined", () => this.project.steps("joined").some((step) => step.pid === pid));
  }

  save(id, changes = {}) {
    return this.saveSchedule(this.pool, { id, pattern: yearlyAt(9), timezone: "UTC", ...changes });
  }

  /** Creates rows that become due together, and so run in the order of their ids. */
  async addDue(ids, { pattern = yearlyAt(9), timezone = "UTC", attempts = 0 } = {}) {
    await this.pool.query(
      "INSERT INTO schedules (id, pattern, timezone, due_at, attempts) SELECT unnest($1::text[]), $2, $3, $4, $5",
      [ids, pattern, timezone, PAST, attempts],
    );
  }

  delete(id) {
    return this.pool.query("DELETE FROM schedules WHERE id = $1", [id]);
  }

  async row(id) {
    return (await this.pool.query("SELECT * FROM schedules WHERE id = $1", [id])).rows[0];
  }

  async dueAt(id) {
    return (await this.row(id))?.due_at;
  }

  steps(id, type = "began") {
    return this.project.steps(type).filter((step) => step.id === id);
  }

  counts(ids) {
    return ids.map((id) => this.steps(id).length);
  }

  began(id, count = 1) {
    return this.project.until(`${id} has begun ${count} times`, () => this.steps(id)[count - 1]);
  }

  logged(text) {
    return this.project.until(`a replica has logged "${text}"`, () => this.project.output.includes(text));
  }

  /** Sets a flag until the result is disposed of. A row's run does not end while its id is set. */
  flag(name) {
    this.project.write(`flags/${name}`, "");
    return { [Symbol.dispose]: () => Deno.removeSync(`${this.project.folder}/flags/${name}`) };
  }

  /** Waits until every row that is due has run and was updated, by running one more row behind them. */
  async settle() {
    const id = `z-${crypto.randomUUID()}`;
    await this.addDue([id]);
    await this.began(id);
  }

  /** Creates due rows, and calls `change` during the run of `held`. */
  async during(held, ids, change) {
    {
      using _ = this.flag(held);
      await this.addDue(ids);
      await change(await this.began(held));
    }
    await this.settle();
  }
}

const SCENES = {
  async "a save refuses an invalid pattern or time zone, and a pattern without a next time"(service) {
    const refused = [
      [{ pattern: "every day" }, "CronPattern"],
      [{ pattern: "* * * * * *" }, "exactly 5 parts"],
      [{ pattern: "0 0 30 2 *" }, "has no next time"],
      [{ timezone: "Mars/Olympus" }, "Mars/Olympus"],
      [{ timezone: "" }, "needs a time zone"],
    ];
    for (const [changes, text] of refused) await assertRejects(() => service.save("refused", changes), Error, text);
    assertEquals(await service.dueAt("refused"), undefined);
  },

  // The due time comes from the saving replica's clock. If that is behind, a save can repeat a time that has just run.
  async "an edit of the pattern or the time zone moves the due time"(service) {
    await service.save("edit");
    assertEquals(await service.dueAt("edit"), farAt(9));
    await service.save("edit", { pattern: yearlyAt(12) });
    assertEquals(await service.dueAt("edit"), farAt(12));
    await service.save("edit", { pattern: yearlyAt(12), timezone: "Asia/Tokyo" });
    assertEquals(await service.dueAt("edit"), farAt(3));
  },

  async "a row that has missed years runs once, and advances in its own time zone"(service) {
    await service.addDue(["overdue"], { timezone: "Asia/Tokyo" });
    await service.settle();
    assertEquals([service.counts(["overdue"]), await service.dueAt("overdue")], [[1], farAt(0)]);
  },

  async "the end of a run does not undo a change that was made during it"(service) {
    const edit = (id) => service.save(id, { pattern: yearlyAt(12) });
    const changes = [
      ["edited", edit, farAt(12)],
      ["changed-back", (id) => edit(id).then(() => service.save(id)), farAt(9)],
      ["unchanged", (id) => service.save(id), farAt(9)],
      ["disabled", (id) => service.save(id, { enabled: false }), null],
      ["deleted", (id) => service.delete(id), undefined],
      ["created-again", (id) => service.delete(id).then(() => edit(id)), farAt(12)],
    ];
    for (const [id, change, dueAt] of changes) {
      await service.during(id, [id], () => change(id));
      assertEquals([service.counts([id]), service.steps(id, "ended").length], [[1], 1], id);
      assertEquals(await service.dueAt(id), dueAt, id);
    }
  },

  async "a row that waits does not run after a change, and does not catch up when it is enabled again"(service) {
    const ids = ["wait-0", "wait-deleted", "wait-disabled", "wait-edited", "wait-unchanged"];
    await service.during("wait-0", ids, async () => {
      await service.delete("wait-deleted");
      await service.save("wait-disabled", { enabled: false });
      await service.save("wait-edited", { pattern: yearlyAt(12) });
      await service.save("wait-unchanged");
    });
    await service.save("wait-disabled");
    await service.settle();
    assertEquals(service.counts(ids), [1, 0, 0, 0, 1]);
    assertEquals(await service.dueAt("wait-disabled"), farAt(9));
  },

  async "a row that fails or hangs is logged and advances"(service) {
    using _ = service.flag("short-limit");
    await service.addDue(["it-fails", "it-hangs"]);
    await service.settle();
    await service.logged("Schedule it-fails failed Error: bad report");
    await service.logged("Schedule it-hangs failed Error: The run took more than");
    assertEquals(service.steps("it-hangs", "aborted").length, 1);
    for (const id of ["it-fails", "it-hangs"]) {
      assertEquals([service.counts([id]), await service.dueAt(id)], [[1], farAt(9)], id);
    }
  },

  async "an invalid row in the table is logged and disabled"(service) {
    await service.addDue(["bad-pattern"], { pattern: "every day" });
    await service.addDue(["bad-zone"], { timezone: "Mars/Olympus" });
    await service.addDue(["last-time"], { pattern: "0 0 30 2 *" });
    await service.settle();
    await service.logged("Schedule bad-pattern failed, and is disabled");
    await service.logged("Schedule bad-zone failed, and is disabled");
    const ids = ["bad-pattern", "bad-zone", "last-time"];
    assertEquals(service.counts(ids), [0, 0, 1]);
    for (const id of ids) assertEquals(await service.dueAt(id), null, id);
  },

  // The rows behind one that is interrupted three times are a minute or more late.
  // `interrupt` shows that attempts are counted. Three real crashes in a row would take most of a minute.
  async "a row gets a third attempt, and is disabled in place of a fourth"(service) {
    await service.addDue(["lost-2"], { attempts: 2 });
    await service.addDue(["lost-3"], { attempts: 3 });
    await service.settle();
    await service.logged("Schedule lost-3 failed, and is disabled Error: The run was interrupted three times");
    assertEquals(service.counts(["lost-2", "lost-3"]), [1, 0]);
    assertEquals([await service.dueAt("lost-2"), await service.dueAt("lost-3")], [farAt(9), null]);
    assertEquals((await service.row("lost-2")).attempts, 0);
  },

  async "a stopping replica begins no further row"(service) {
    await service.joined(service.start(...await freeAddresses(1)));
    await service.during("stop-1", ["stop-1", "stop-2"], async ({ pid }) => {
      Deno.kill(pid, "SIGTERM");
      await service.project.until("it closes", () => service.project.steps("closing").length > 0);
    });
    const [{ pid }] = service.steps("stop-1");
    assertEquals(await service.ended(pid), 0);
    assertNotEquals(service.steps("stop-2")[0].pid, pid);
  },

  "a killed runner's row runs again, and finished rows do not": (service) => interrupt(service, "SIGKILL", "SIGKILL"),

  async "a row that a deploy aborts runs again after its clean-up, and finished rows do not"(service) {
    await interrupt(service, "SIGTERM", 0);
    const steps = service.project.steps().filter(({ id }) => id === "sigterm-2");
    assertEquals(steps.map(({ type }) => type), ["began", "aborted", "ended", "began", "ended"]);
  },
};

/** Ends the runner during the second of three rows. */
async function interrupt(service, signal, ending) {
  const ids = [1, 2, 3].map((n) => `${signal.toLowerCase()}-${n}`);
  await service.during(ids[1], ids, async ({ pid, at }) => {
    Deno.kill(pid, signal);
    assertEquals(await service.ended(pid), ending);
    assertEquals((await service.began(ids[1], 2)).at, at, "the idempotency key should stay the same");
    assertEquals((await service.row(ids[1])).attempts, 2);
  });
  assertEquals(service.counts(ids), [1, 2, 1]);
  for (const id of ids) assertEquals(await service.dueAt(id), farAt(9), id);
  assert(!service.project.output.includes(`Schedule ${ids[1]} failed`), "an interruption is not the row's failure");
}

Deno.test({
  ...skipIf(await missingServer("postgres"), "schedules that users edit"),
  async fn(t) {
    await using server = await startPostgres();
    await using stack = new AsyncDisposableStack();
    const pool = stack.adopt(new pg.Pool({ connectionString: server.url }), (pool) => pool.end());
    await pool.query(table);

    await using project = new Project();
    await project.install(["pg"]);
    project.add(recipe);
    project.write("replica.mjs", await Deno.readTextFile(new URL("replica.mjs", import.meta.url)));
    // Only times change: the tick, the wait of a deploy, and in one scene a row's limit.
    project.edit(RECIPE, '"* * * * *", tick, {', '"* * * * * *", tick, { patience: 500,');
    project.edit(RECIPE, "withTimeLimit(20_000,", 'withTimeLimit(isSet("short-limit") ? 200 : 100_000,');

    const { saveSchedule } = await import(`data:text/javascript,${encodeURIComponent(recipe)}`);
    const service = new Service(project, server.url, pool, saveSchedule);
    await Promise.all((await freeAddresses(3)).map((source) => service.joined(service.start(source))));
    for (const [name, scene] of Object.entries(SCENES)) await t.step(name, () => scene(service));
  },
});
